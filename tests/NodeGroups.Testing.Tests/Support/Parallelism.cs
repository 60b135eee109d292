// Nearly every test waits for a process that keeps a core busy, and each further process compiles the library again.
[assembly: Parallelizable(ParallelScope.All)]
[assembly: LevelOfParallelism(2)]
