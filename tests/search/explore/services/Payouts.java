import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.transaction.Transaction;

/**
 * A Pulsar service that pays each claim exactly once, in a transaction. With the argument "buggy" it acknowledges the
 * claim after the transaction instead of inside it. pays_every_claim.py is its test.
 */
public final class Payouts {
  private Payouts() {}

  public static void main(String[] arguments) throws InterruptedException {
    try {
      serve(arguments[0].equals("buggy"));
    } catch (PulsarClientException | ExecutionException failure) {
      // The next instance starts from what was committed.
      failure.printStackTrace();
      System.exit(1);
    }
  }

  private static void serve(boolean buggy) throws PulsarClientException, ExecutionException, InterruptedException {
    PulsarClient client =
        PulsarClient.builder().serviceUrl(System.getenv("PULSAR_SERVICE_URL")).enableTransaction(true).build();
    Consumer<String> claims = client.newConsumer(Schema.STRING).topic("claims").subscriptionName("payouts")
        .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
        .acknowledgmentGroupTime(0, TimeUnit.SECONDS).subscribe();
    Producer<String> payouts = client.newProducer(Schema.STRING).topic("payouts").create();
    while (true) {
      Message<String> claim = claims.receive();
      Transaction transaction = client.newTransaction().build().get();
      payouts.newMessage(transaction).key(claim.getKey()).value("Paid " + claim.getValue()).send();
      if (!buggy) {
        claims.acknowledgeAsync(claim.getMessageId(), transaction).get();
      }
      transaction.commit().get();
      if (buggy) {
        claims.acknowledge(claim);
      }
    }
  }
}
