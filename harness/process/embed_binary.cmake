# Writes the file LIBRARY as the C array NAME to SOURCE. The build runs this with `cmake -P`.
file(READ ${LIBRARY} digits HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes "${digits}")
file(WRITE ${SOURCE} "const unsigned char ${NAME}[] = {${bytes}};\n"
                     "const unsigned long ${NAME}_bytes = sizeof ${NAME};\n")
