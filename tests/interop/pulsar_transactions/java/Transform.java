import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;

/** Copies each message of `in` to `out` in upper case, exactly once, until it is killed. */
public final class Transform {
  private static final int TIMEOUT_S = 2;

  private Transform() {}

  public static void main(String[] arguments) throws Exception {
    PulsarClient client = PulsarClient.builder().serviceUrl(arguments[0]).enableTransaction(true).build();
    Producer<byte[]> producer = client.newProducer().topic("out").enableBatching(false).create();
    Consumer<byte[]> consumer =
        client
            .newConsumer()
            .topic("in")
            .subscriptionName("transform")
            .subscriptionType(SubscriptionType.Shared)
            .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
            .negativeAckRedeliveryDelay(200, TimeUnit.MILLISECONDS)
            .subscribe();
    while (true) {
      Message<byte[]> message = consumer.receive();
      byte[] output = new String(message.getData()).toUpperCase(Locale.ROOT).getBytes();
      try {
        Transaction transaction =
            client.newTransaction().withTransactionTimeout(TIMEOUT_S, TimeUnit.SECONDS).build().get(TIMEOUT_S, TimeUnit.SECONDS);
        producer.newMessage(transaction).value(output).sendAsync().get(TIMEOUT_S, TimeUnit.SECONDS);
        consumer.acknowledgeAsync(message.getMessageId(), transaction).get(TIMEOUT_S, TimeUnit.SECONDS);
        transaction.commit().get(TIMEOUT_S, TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException failure) {
        // The transaction times out, unless it has been committed. Only in the first case does the message return.
        System.out.println("failed: " + failure);
        consumer.negativeAcknowledge(message);
      }
    }
  }
}
