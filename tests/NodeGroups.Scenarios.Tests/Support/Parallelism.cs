// Each scenario has a cluster of its own, and spends most of its time waiting for it.
[assembly: Parallelizable(ParallelScope.Fixtures)]
[assembly: LevelOfParallelism(2)]
