package wavetank;

import java.util.ArrayList;
import java.util.List;

/** What the end of a test checks: the ids of its rules, and its builders that have no action. */
final class TestEnd {
  /** The death of the cluster has been reported. The cluster's lock guards this. */
  boolean hasDied;

  private final List<Long> rules = new ArrayList<>();
  private final List<RuleBuilder> builders = new ArrayList<>();
  private int firstRule;

  synchronized void addRule(long id) {
    rules.add(id);
  }

  synchronized RuleBuilder addBuilder(RuleBuilder builder) {
    builders.removeIf(RuleBuilder::hasAction);
    builders.add(builder);
    return builder;
  }

  /** The rules so far belong to the set-up of several tests, so only the cluster's end checks them. */
  synchronized void beginTest() {
    firstRule = rules.size();
  }

  synchronized void beginAll() {
    firstRule = 0;
  }

  /** A test that has failed or skipped may not have reached its rules. */
  synchronized void forget() {
    rules.clear();
    builders.clear();
    firstRule = 0;
  }

  synchronized List<Long> takeRules() {
    List<Long> own = rules.subList(firstRule, rules.size());
    List<Long> taken = List.copyOf(own);
    own.clear();
    return taken;
  }

  synchronized List<String> takeBuilderProblems() {
    List<String> problems = new ArrayList<>();
    for (RuleBuilder builder : builders) {
      if (builder.hasAction()) continue;
      problems.add("A rule at '" + builder.point() + "' has no effect, because it has no action such as crash().");
    }
    builders.clear();
    return problems;
  }
}
