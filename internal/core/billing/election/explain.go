package election

// Explain states why the PriceBook winner is active instead of loser, for the
// loser's Active condition. In the text, "it" is the winner and "this one" the
// loser. The winner is treated as already active, so the message is the same
// before and after the result is recorded.
func Explain(winner, loser PriceBook) string {
	winner.Incumbent = true
	loser.Incumbent = false
	switch {
	case loser.Deleting:
		return "this one is being deleted"
	case loser.Excluded:
		return "PriceBooks in this namespace are excluded from the election"
	case loser.tier() == tierExample:
		return "this one has example prices"
	case loser.tier() == tierBootstrap && winner.tier() == tierAnnotated:
		return "it is annotated as active, and this one is not"
	case loser.tier() == tierBootstrap:
		return "it is already active, and no PriceBook is annotated as active"
	case winner.CreatedAt.After(loser.CreatedAt):
		return "both are annotated as active, and it is newer"
	default:
		return "both are annotated as active and have the same creation time, and its name sorts first"
	}
}
