// Nearly every test waits for a process of its own, and a few wait for a real time limit.
[assembly: Parallelizable(ParallelScope.All)]
[assembly: LevelOfParallelism(3)]
