# shellcheck shell=bash
# Installs mingw, and defines `cross_cargo` and `windows_cargo`, which is cargo for x86_64-pc-windows-gnu.

install_packages() {
    dpkg --status "$@" >/dev/null 2>&1 && return
    apt-get -o DPkg::Lock::Timeout=600 update -qq
    DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 install -y -qq --no-install-recommends "$@" >/dev/null
}

install_packages gcc-mingw-w64-x86-64-posix gcc make perl

# Usage: cross_cargo TARGET DIRECTORY ARGUMENT...
cross_cargo() {
    [ -d "$(rustc --print target-libdir --target "$1")" ] || rustup target add "$1"
    env -u OPENSSL_NO_VENDOR CARGO_BUILD_TARGET="$1" CARGO_TARGET_DIR="$PWD/target/$2" cargo "${@:3}"
}

windows_cargo() {
    cross_cargo x86_64-pc-windows-gnu windows "$@"
}
