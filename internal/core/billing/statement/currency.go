package statement

// MinorDigits returns the number of decimals of a currency's ISO 4217 minor unit.
// It returns 2 for a code that is unknown or has no minor unit.
//
// golang.org/x/text/currency is no substitute: it follows CLDR, which differs from
// ISO 4217 for currencies such as IQD and IDR.
func MinorDigits(currency string) int {
	switch currency {
	case "BIF", "CLP", "DJF", "GNF", "ISK", "JPY", "KMF", "KRW", "PYG", "RWF", "UGX", "UYI", "VND", "VUV", "XAF", "XOF", "XPF":
		return 0
	case "BHD", "IQD", "JOD", "KWD", "LYD", "OMR", "TND":
		return 3
	case "CLF", "UYW":
		return 4
	default:
		return 2
	}
}
