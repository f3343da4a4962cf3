# Generates the completions from the installed binary.
mesos completion fish | source
