// Three goroutines read a counter under a lock, and write it under the lock again.
package main

import (
	"fmt"
	"sync"
)

func main() {
	var lock sync.Mutex
	var group sync.WaitGroup
	total := 0
	for i := 0; i < 3; i++ {
		group.Add(1)
		go func() {
			defer group.Done()
			for j := 0; j < 50; j++ {
				lock.Lock()
				seen := total
				lock.Unlock()
				lock.Lock()
				total = seen + 1
				lock.Unlock()
			}
		}()
	}
	group.Wait()
	fmt.Println(total)
}
