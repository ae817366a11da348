module wavetank

// Every module that imports this one would have to raise its own line to a later version here.
go 1.21
