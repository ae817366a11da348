"""Checks UDP and IPv6 on loopback. It passes on a Linux that has ::1."""
import errno
import socket
from socket import AF_INET, AF_INET6, SOCK_DGRAM

for host, is_dual, reached in (("::1", False, ["::1"]), ("::", False, ["::1"]), ("::", True, ["::1", "127.0.0.1"]),
                               ("0.0.0.0", False, ["127.0.0.1"])):
    server = socket.create_server((host, 0), family=AF_INET6 if ":" in host else AF_INET, dualstack_ipv6=is_dual)
    assert server.getsockname()[0] == host
    for target in ("::1", "127.0.0.1", "::ffff:127.0.0.1"):
        client, plain = socket.socket(AF_INET6 if ":" in target else AF_INET), target.removeprefix("::ffff:")
        assert client.connect_ex((target, server.getsockname()[1])) == (0 if plain in reached else errno.ECONNREFUSED)
        if plain in reached:
            assert client.getsockname()[0] == client.getpeername()[0] == target
            seen = "::ffff:" + plain if is_dual and "." in plain else plain
            assert server.accept()[1][:2] == (seen, client.getsockname()[1])

for family, host in ((AF_INET, "127.0.0.1"), (AF_INET6, "::1")):
    server, loose, tied, rival = (socket.socket(family, SOCK_DGRAM) for _ in range(4))
    server.bind((host, 0))
    tied.connect(server.getsockname())
    loose.sendto(b"", server.getsockname())
    tied.send(b"too long")
    loose.sendto(b"stranger", tied.getsockname())
    for client, expected in ((loose, b""), (tied, b"too")):
        text, sender = server.recvfrom(3)
        assert (text, sender[:2]) == (expected, (host, client.getsockname()[1]))
        server.sendto(b"thanks", sender)
        assert client.recvfrom(99) == (b"thanks", server.getsockname())
    errors = []
    for call, argument in ((rival.bind, server.getsockname()), (tied.send, bytes(70000)), (loose.send, b"x")):
        try:
            call(argument)
        except OSError as error:
            errors.append(error.errno)
    assert errors == [errno.EADDRINUSE, errno.EMSGSIZE, errno.EDESTADDRREQ]
