// Three threads read a counter under a lock, and write it under the lock again.
use std::sync::Mutex;

fn main() {
    let total = Mutex::new(0);
    std::thread::scope(|scope| {
        for _ in 0..3 {
            scope.spawn(|| {
                for _ in 0..50 {
                    let seen = *total.lock().unwrap();
                    *total.lock().unwrap() = seen + 1;
                }
            });
        }
    });
    println!("{}", total.lock().unwrap());
}
