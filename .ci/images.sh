# shellcheck shell=bash disable=SC2154 # The caller sets these variables.
# Functions that build images in the OCI layout $layout, from the files that they collect in the directory $root.

# Copies files and directories with their paths, and the libraries that their programs need.
add() {
    local libraries
    libraries=$(find -L "$@" -type f \( -perm -u+x -o -name '*.so' \) -exec ldd {} + 2>/dev/null |
        grep -oP '^\s.*?\K/\S+(?= \(0x)' | sort -u || true)
    # shellcheck disable=SC2086 # The paths have no spaces.
    tar -chf - --hard-dereference --exclude=__pycache__ --exclude='*.a' "$@" $libraries 2>/dev/null | tar -xf - -C "$root"
}

write_script() {
    mkdir -p "$root/usr/local/bin"
    cat >"$root/usr/local/bin/$1"
    chmod 755 "$root/usr/local/bin/$1"
}

# Turns the collected files into the image NAME, on top of the base. The other arguments are its configuration.
finish() {
    local name=$1
    shift
    umoci tag --image "$layout:base" "$name"
    chmod 755 "$root"
    umoci insert --image "$layout:$name" "$root" / >/dev/null
    umoci config --image "$layout:$name" "$@"
    find "$root" -mindepth 1 -delete
}
