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
 * first test and is discarded after the last; nested classes share it. Test methods, constructors and lifecycle methods
 * may declare {@link io.cairn.embedded.CairnCluster} and {@link io.cairn.client.CairnClient} parameters. Any etcd
 * client can connect to {@link io.cairn.embedded.CairnCluster#endpoints}.
 *
 * <p>Requires JUnit Jupiter 5.13 or later. Test classes may run in parallel.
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
    /** The number of peers. With three, one can be stopped. */
    int peers() default 1;

    /**
     * The state machine that the peers run: a class with a no-argument constructor. Each peer gets a new instance at
     * each start. After each test, its first thousand commands and timers run again in a second JVM, and the test fails
     * if one has another effect there. Default: none.
     */
    Class<? extends StateMachine> stateMachine() default StateMachine.class;

    /** Flags for all peers, as {@code name=value} without leading dashes; see {@code scripts/start-peer.sh --help}. */
    String[] settings() default {};
}
