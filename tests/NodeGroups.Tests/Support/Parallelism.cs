// A fixture that touches the environment, the thread pool, signals, the garbage collector or a process-wide listener is
// [NonParallelizable].
[assembly: Parallelizable(ParallelScope.Fixtures)]
[assembly: LevelOfParallelism(3)]
