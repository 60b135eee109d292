// Looks for faults, mostly with real nodes and processes: one command runs one trial.
using NodeGroups.Trials;

return TrialProgram.Start(args);
