# shellcheck shell=bash
# Installs Debian's Rust and mingw, and defines `windows_cargo`, which is cargo for x86_64-pc-windows-gnu.
# The standard library is built from Debian's source package, so no rustup target is needed.

install_packages() {
    dpkg --status "$@" >/dev/null 2>&1 && return
    apt-get -o DPkg::Lock::Timeout=600 update -qq
    DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 install -y -qq --no-install-recommends "$@" >/dev/null
}

install_packages rustc-web cargo-web rust-web-src rust-web-clippy gcc-mingw-w64-x86-64-posix gcc make perl

# Usage: cross_cargo TARGET DIRECTORY ARGUMENT...
cross_cargo() {
    # cargo prefers the subcommands in its home directory, unless that is on PATH.
    env -u OPENSSL_NO_VENDOR PATH="/usr/bin:$PATH:${CARGO_HOME:-$HOME/.cargo}/bin" RUSTC=/usr/bin/rustc RUSTC_BOOTSTRAP=1 \
        CARGO_UNSTABLE_BUILD_STD=std,panic_unwind CARGO_BUILD_TARGET="$1" \
        CARGO_TARGET_DIR="$PWD/target/$2" /usr/bin/cargo "${@:3}"
}

windows_cargo() {
    cross_cargo x86_64-pc-windows-gnu windows "$@"
}
