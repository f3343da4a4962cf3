complete -c mesos -f -n "__fish_seen_subcommand_from job; and __fish_seen_subcommand_from explain JOB_COMMANDS" \
    -a "(mesos job list --timeout 1secs 2>/dev/null | awk 'NR > 1 { print \$1 }')"
