import io.cairn.embedded.CairnCluster;
import io.cairn.junit.CairnTest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs a test with cairn-junit, which has to stop its cluster afterwards. */
final class Junit implements Host {
    @Override
    public void run(String endpoint) throws Exception {
        var tests = LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(Example.class));
        var results = new SummaryGeneratingListener();
        LauncherFactory.create().execute(tests.build(), results);
        Host.check(1L, results.getSummary().getTestsSucceededCount());
        Host.check(List.of(), Example.used.running());
    }

    @CairnTest
    static class Example {
        static CairnCluster used;

        @Test
        void shouldWork(CairnCluster cluster) throws Exception {
            used = cluster;
            ClientProbe.use(cluster.client());
        }
    }
}
