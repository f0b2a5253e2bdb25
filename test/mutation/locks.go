package main

// lockMutants returns deliberate bugs that let a ComponentVersion be deleted while
// another one locks it as a dependency.
func lockMutants() []mutant {
	const dir = "internal/controller/catalog/"
	return []mutant{
		{
			name: "a lock is confirmed from the cache",
			file: dir + "lock/commit.go",
			old:  "r.live.Get(ctx, objects.Key(chosen.Ref), cv)",
			new:  "r.client.Get(ctx, objects.Key(chosen.Ref), cv)",
			pkg:  dir + "refcount",
			run:  "TestLockingRacesWithDeletion",
		},
		{
			name: "a deletion counts consumers from the cache",
			file: dir + "refcount/count.go",
			old:  "objects.EachConsumer(ctx, r.live,",
			new:  "objects.EachConsumer(ctx, r.client,",
			pkg:  dir + "refcount",
			run:  "TestLockingRacesWithDeletion",
		},
	}
}
