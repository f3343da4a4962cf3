_mesos_jobs() {
    compadd -- ${(f)"$(mesos job list --timeout 1secs 2>/dev/null | awk 'NR > 1 { print $1 }')"}
}
