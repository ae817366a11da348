"""Prints how TCP on loopback behaves, which must be the same on Linux and inside."""
import errno
import socket
import struct
import time


def show(name, function, *arguments):
    time.sleep(0.02)
    try:
        print(name, function(*arguments))
    except OSError as error:
        print(name, errno.errorcode[error.errno])


def reusing():
    made = socket.socket()
    made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    return made


def pair():
    return socket.create_connection(address), server.accept()[0]


finder, server, rival = reusing(), reusing(), reusing()
finder.bind(("127.0.0.1", 0))
address = finder.getsockname()
show("plain bind", socket.socket().bind, address)
show("shared bind", server.bind, address)
show("not listening", socket.socket().connect, address)
server.listen()
show("second listener", finder.listen)
show("bind beside a listener", rival.bind, address)
show("other address", socket.socket().connect, ("127.0.0.2", address[1]))
finder.close()

client, served = pair()
print("names", client.getsockname() == served.getpeername(), served.getsockname() == address)
show("connect again", client.connect, address)
served.send(b"bye")
served.close()
for _ in range(2):
    show("read after close", client.recv, 9)
for _ in range(2):
    show("write after close", client.send, b"x")

client, served = pair()
client.send(b"unread")
show("close", served.close)
show("read after reset", client.recv, 9)
client, served = pair()
served.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
served.close()
show("write after abort", client.send, b"x")
client, served = pair()
client.shutdown(socket.SHUT_WR)
show("half close", lambda: (served.recv(9), served.send(b"late"), client.recv(9)))

waiting = socket.create_connection(address)
show("shutdown", server.shutdown, socket.SHUT_RDWR)
show("never accepted", waiting.recv, 9)
show("stopped", socket.socket().connect, address)
server.listen()
show("listens again", lambda: pair()[1].getsockname() == address)
