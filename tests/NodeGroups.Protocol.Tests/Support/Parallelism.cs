// A fixture that counts allocations is [NonParallelizable], because all share the pools and the garbage collector.
[assembly: Parallelizable(ParallelScope.Fixtures)]
