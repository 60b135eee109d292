// Feeds every decoder of the library with damaged messages, and searches for those that throw, or cost too much.
return NodeGroups.Fuzzing.FuzzProgram.Start(args);
