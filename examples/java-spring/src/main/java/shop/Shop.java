package shop;

import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Service;

/** Writes an order and its payment in one Kafka transaction. */
@Service
public class Shop {
  private final KafkaTemplate<String, String> kafka;

  public Shop(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  /** The transaction is open while {@code charge} runs. */
  public void sell(String item, Runnable charge) {
    kafka.executeInTransaction(transaction -> {
      transaction.send("orders", item).join();
      charge.run();
      return transaction.send("payments", item).join();
    });
  }
}
