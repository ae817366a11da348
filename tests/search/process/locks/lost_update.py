"""Three threads read a counter under a lock, and write it under the lock again."""
import threading

lock = threading.Lock()
total = 0


def count():
    global total
    for _ in range(50):
        with lock:
            seen = total
        with lock:
            total = seen + 1


threads = [threading.Thread(target=count) for _ in range(3)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
print(total)
