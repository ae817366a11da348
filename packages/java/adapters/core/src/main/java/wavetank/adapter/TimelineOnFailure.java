package wavetank.adapter;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Prints what the adapters' clusters saw when a test fails. The JUnit Platform finds this by itself. */
public final class TimelineOnFailure implements TestExecutionListener {
  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.isTest()) Clusters.testStarted();
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      String timelines = Clusters.explain(test.getDisplayName());
      if (!timelines.isEmpty()) System.err.println("wavetank: " + test.getDisplayName() + " has failed\n" + timelines);
    }
    if (test.isTest()) Clusters.testFinished();
  }
}
