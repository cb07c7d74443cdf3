package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.testkit.Await;
import java.time.Duration;

/** Renews the certificate of all running peers, then restarts one so that it must reconnect with the new one. */
record RenewCertificates(Target target) implements Fault {
    /**
     * How long to wait after the renewal. It is a few seconds longer than peers need to reload their certificate files.
     */
    private static final Duration RELOAD_DELAY = Duration.ofSeconds(5);

    @Override
    public boolean needsTls() {
        return true;
    }

    @Override
    public boolean canInject(ClusterUnderTest running) {
        return running.tls().isPresent();
    }

    @Override
    public void inject(FaultContext context) {
        context.cluster().tls().orElseThrow().renew();
        context.log("renewed all certificates");
        Await.pause(RELOAD_DELAY);
        PeerUnderTest victim = context.peer(target);
        victim.kill();
        victim.start();
    }
}
