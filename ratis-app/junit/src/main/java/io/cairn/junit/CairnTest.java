package io.cairn.junit;

import io.cairn.statemachine.StateMachine;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a test class its own cluster inside the test JVM, without Docker or fixed ports. The cluster starts before the
 * first test and is discarded after the last test. Nested classes share the cluster. Test methods, constructors and
 * lifecycle methods may declare {@link io.cairn.embedded.CairnCluster} and {@link io.cairn.client.CairnClient}
 * parameters. Any etcd client can connect to {@link io.cairn.embedded.CairnCluster#endpoints}.
 *
 * <p>Supports JUnit Jupiter 5.12 and later. Test classes may run in parallel.
 *
 * <pre>{@code
 * @CairnTest(peers = 3)
 * class LocksIT {
 *     @Test
 *     void shouldSurviveTheLeader(CairnClient client, CairnCluster cluster) throws Exception {
 *         client.kv().put("owner", "me");
 *         cluster.stop(cluster.leader());
 *         assertTrue(client.kv().get("owner").isPresent());
 *     }
 * }
 * }</pre>
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@ExtendWith(CairnExtension.class)
public @interface CairnTest {
    /** The number of peers. A cluster of three peers stays available while one peer is stopped. */
    int peers() default 1;

    /**
     * The state machine that the peers run. By default, there is none. The class needs a no-argument constructor, and
     * each peer gets a new instance whenever it starts.
     *
     * <p>To detect nondeterminism, the commands and timers of each test run again in a second JVM after the test. The
     * test fails if one of them has a different effect there. Only the first 3,000 calls across all peers are recorded,
     * which is 1,000 commands or timers with three peers.
     */
    Class<? extends StateMachine> stateMachine() default StateMachine.class;

    /**
     * The flags for all peers, each as {@code name=value} without leading dashes, for example
     * {@code election-timeout=1s}. See {@code scripts/start-peer.sh --help} for the list of flags.
     */
    String[] settings() default {};
}
