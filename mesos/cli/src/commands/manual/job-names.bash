
_mesos_with_job_names() {
    if [[ $COMP_CWORD == 3 && $2 != -* ]] &&
        [[ ${COMP_WORDS[1]} == job && " JOB_COMMANDS " == *" ${COMP_WORDS[2]} "* || ${COMP_WORDS[*]:1:2} == "explain job" ]]; then
        COMPREPLY=($(compgen -W "$("$1" job list --timeout 1secs 2>/dev/null | awk 'NR > 1 && $1 ~ /^[[:alnum:]_-]+$/ { print $1 }')" -- "$2"))
    else
        _mesos "$@"
    fi
}
complete -F _mesos_with_job_names -o bashdefault -o default mesos
