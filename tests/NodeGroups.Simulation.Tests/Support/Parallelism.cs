// Simulations share no state.
[assembly: Parallelizable(ParallelScope.Fixtures)]
