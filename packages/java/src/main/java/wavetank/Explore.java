package wavetank;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Takes the place of {@code @Test}. It runs a happy-path test once for each fault that its service can meet, and fails
 * with the findings.
 *
 * <pre>{@code
 * @RegisterExtension static Wavetank tank = Wavetank.brokers(3).topic("orders", 1);
 *
 * @Explore({"--jobs", "4"})
 * void billsEveryOrder() { ... }
 * }</pre>
 *
 * <p>Each run is a new JVM that runs only this test, so static fields, the cluster and a Spring context start afresh.
 * The test has the tag {@code wavetank-explore}, by which a build can leave it out.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Test
@Tag("wavetank-explore")
@ExtendWith(ExploreExtension.class)
public @interface Explore {
  /** Options of {@code wavetank explore}. */
  String[] value() default {};
}
