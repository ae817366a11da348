"""Just enough of PostgreSQL's client library, through ctypes."""
import ctypes
from ctypes import c_char_p, c_void_p

LIBRARY = ctypes.CDLL("libpq.so.5")
LIBRARY.PQconnectdb.restype = LIBRARY.PQexec.restype = c_void_p
LIBRARY.PQerrorMessage.restype = LIBRARY.PQgetvalue.restype = c_char_p
COMMAND_OK, TUPLES_OK = 1, 2


class Database:
    def __init__(self):
        self.connection = c_void_p(LIBRARY.PQconnectdb(b""))

    def execute(self, statement):
        """Returns the first column of each row."""
        result = c_void_p(LIBRARY.PQexec(self.connection, statement.encode()))
        if LIBRARY.PQresultStatus(result) not in (COMMAND_OK, TUPLES_OK):
            raise ConnectionError(LIBRARY.PQerrorMessage(self.connection).decode())
        return [LIBRARY.PQgetvalue(result, row, 0).decode() for row in range(LIBRARY.PQntuples(result))]
