"""The `systemctl` of the test hosts. Sends its arguments to the supervisor, which replies with any error."""

import socket
import sys


def main() -> int:
    request = " ".join([socket.gethostname(), *sys.argv[1:]])
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect("/run/faults/supervisor.socket")
        connection.sendall(f"{request}\n".encode())
        reply = connection.makefile().read()
    if reply == "ok":
        return 0
    print(f"systemctl: {reply}", file=sys.stderr)
    return 1


if __name__ == "__main__":
    sys.exit(main())
