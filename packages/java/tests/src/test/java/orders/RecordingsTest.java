package orders;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.opentest4j.TestAbortedException;
import wavetank.Wavetank;

class RecordingsTest {
  @RegisterExtension final Wavetank tank = Wavetank.brokers(3);

  private Matcher recordingAfter(Throwable failure) {
    assertThrows(failure.getClass(), () -> tank.handleTestExecutionException(null, failure));
    return Pattern.compile("wavetank replay '(.+)'").matcher(failure.getSuppressed()[0].getMessage());
  }

  @Test
  void aFailedTestKeepsItsRecordingAndASkippedOneDoesNot() throws IOException {
    tank.createTopic("orders", 1);
    assertTrue(tank.crashLeader("orders", 0) > 0);
    Matcher named = recordingAfter(new AssertionError("wrong"));
    assertTrue(named.find());
    assertTrue(Files.deleteIfExists(Path.of(named.group(1))));
    assertFalse(recordingAfter(new TestAbortedException()).find());
  }
}
