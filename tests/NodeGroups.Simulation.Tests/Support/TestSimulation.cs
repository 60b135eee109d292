using NodeGroups.Simulation;

namespace SimulationTests;

/// <summary>Creates the simulations of tests, whose nodes run the flow control of real nodes.</summary>
/// <remarks>With the public default of <see cref="SimulationOptions.UseRuns"/>, a publisher has no window.</remarks>
internal static class TestSimulation
{
    public static Simulation Create(ulong seed, SimulationOptions? options = null)
    {
        options ??= new SimulationOptions();
        options.UseRuns = true;
        return new Simulation(seed, options);
    }
}
