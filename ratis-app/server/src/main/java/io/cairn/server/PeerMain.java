package io.cairn.server;

import ch.qos.logback.classic.LoggerContext;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.FailStop.RemovedException;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.StartupTimer;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.disk.StartupSpace;
import io.cairn.server.config.ConfigException;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.config.PeerConfigReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.security.Security;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** The process of one peer: {@code scripts/start-peer.sh} runs it. */
public final class PeerMain {
    private static final Logger LOG = LoggerFactory.getLogger(PeerMain.class);

    /** The exit status when the peer refuses to start. Retrying with the same setup will not help. */
    private static final int EXIT_REFUSED = 2;

    /** The exit status when the peer has stopped, or could not start, because of a fault that a restart may end. */
    private static final int EXIT_FAULT = 3;

    /** The exit status when the peer was removed from its cluster. This is not an error, and no action is needed. */
    private static final int EXIT_REMOVED = 4;

    /** The exit status when the disk is full. A restart succeeds once space has been freed. */
    private static final int EXIT_NO_SPACE = 5;

    /**
     * How long DNS lookups are cached: shorter than a peer's restart, but long enough that most reconnection attempts
     * need no lookup.
     */
    private static final String NAME_CACHE_SECONDS = "1";

    /** How long an exiting peer waits for its log, and then again for its last message. A working disk needs far less. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private static final AtomicReference<@Nullable Peer> RUNNING = new AtomicReference<>();

    /** True until the peer has started once. The restart for a repair runs in the same JVM. */
    private static final AtomicBoolean FIRST_START = new AtomicBoolean(true);

    private PeerMain() {}

    public static void main(String[] args) throws InterruptedException {
        // Ratis registers an MBean when it opens the Raft log. Creating the MBean server takes a tenth of the startup
        // time, so do it in the background.
        DaemonThreads.start("mbean-server", ManagementFactory::getPlatformMBeanServer);
        shortenNameCache();
        routeJavaLogging();
        HeapExhaustionFilter.install(EXIT_FAULT);
        Optional<String> text = PeerConfigReader.helpOrVersion(args);
        if (text.isPresent()) {
            System.out.println(text.get());
            return;
        }
        try {
            run(PeerConfigReader.read(args, System.getenv(), LOG::warn, DataDirectory::persistedSettings));
        } catch (ConfigException e) {
            exit(e.getMessage(), EXIT_REFUSED);
        }
    }

    /**
     * Shortens the JVM's DNS caching. By default, the JVM caches a restarted peer's former address for 30 s, and a
     * failed lookup for 10 s. Call this method before the first lookup, which is when the JVM reads these settings.
     */
    private static void shortenNameCache() {
        Security.setProperty("networkaddress.cache.ttl", NAME_CACHE_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", NAME_CACHE_SECONDS);
    }

    /**
     * Routes java.util.logging, which gRPC uses, to SLF4J. By default it writes to stderr, which is reserved for
     * Cairn's own messages.
     */
    static void routeJavaLogging() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    private static void run(PeerConfig config) throws InterruptedException {
        warnOfUnusedArchive();
        HeapShrinker.start();
        Runtime.getRuntime().addShutdownHook(new Thread(PeerMain::stop, "stop"));
        try {
            // This also keeps the JVM alive: all other threads of an idle peer are daemons.
            new RepairLoop(
                            (failStop, isCorrupt) -> serve(config, failStop, isCorrupt),
                            PeerMain::failStop,
                            Clock.SYSTEM)
                    .run();
        } catch (StartRefusedException e) {
            exit(e.getMessage(), StartFailure.mayPass(e, config.consensus().dataDir()) ? EXIT_FAULT : EXIT_REFUSED);
        }
    }

    /** Warns if the JVM ignores the class archive, which it does if the archive was created with different options. */
    private static void warnOfUnusedArchive() {
        boolean given = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(argument -> argument.startsWith("-XX:AOTCache="));
        if (given && !System.getProperty("java.vm.info", "").contains("sharing")) {
            LOG.warn("the JVM cannot use the class archive with its current options, for example another garbage"
                    + " collector or --add-opens, so startup takes about twice as long; run scripts/prepare.sh"
                    + " with the same CAIRN_JAVA_OPTS and CAIRN_GC");
        }
    }

    private static RepairLoop.Running serve(PeerConfig config, FailStop failStop, BooleanSupplier isCorrupt)
            throws StartRefusedException {
        Peer peer = start(config, failStop);
        RUNNING.set(peer);
        LOG.info(
                "{} started, data in {}",
                config.consensus().name(),
                config.consensus().dataDir());
        SystemdNotifier.sendWhen(peer::serves, isCorrupt);
        return new RepairLoop.Running(() -> halt(peer), peer::isReleased);
    }

    /** Halts the peer instead of stopping it cleanly, because a corrupt peer must not take a final snapshot. */
    private static void halt(Peer peer) {
        RUNNING.set(null);
        peer.halt();
    }

    private static Peer start(PeerConfig config, FailStop failStop) throws StartRefusedException {
        requireFreeSpace(config);
        try {
            return Peer.start(
                    config, new StartupTimer(FIRST_START.getAndSet(false) ? uptime() : null, Clock.SYSTEM), failStop);
        } catch (StartRefusedException e) {
            if (e.getCause() instanceof IOException) {
                requireFreeSpace(config);
            }
            throw e;
        }
    }

    private static Duration uptime() {
        return Duration.ofMillis(ManagementFactory.getRuntimeMXBean().getUptime());
    }

    private static void requireFreeSpace(PeerConfig config) {
        String lacking = StartupSpace.lacking(config.consensus().dataDir());
        if (lacking != null) {
            exit(lacking, EXIT_NO_SPACE);
        }
    }

    /**
     * Stops the peer from the shutdown hook, and halts the JVM with an explicit status. After SIGTERM, the JVM would
     * otherwise exit with status 143, which would make a clean stop look like a kill.
     */
    private static void stop() {
        Peer peer = RUNNING.get();
        if (peer == null) {
            return;
        }
        int status = EXIT_FAULT;
        try {
            LOG.info("stopping");
            peer.stop();
            LOG.info("stopped");
            status = 0;
        } finally {
            terminate(status, () -> {});
        }
    }

    /** Reports a fault and terminates the process. This method never returns, so only the first fault is reported. */
    private static synchronized void failStop(String what, Throwable cause) {
        boolean fault = !(cause instanceof StartRefusedException) && !(cause instanceof RemovedException);
        if (fault) {
            LOG.error("details of the fault", cause);
        } else {
            LOG.error("stopped: {}", what);
        }
        terminate(
                fault ? EXIT_FAULT : cause instanceof RemovedException ? EXIT_REMOVED : EXIT_REFUSED,
                () -> System.err.println("cairn: stopped: " + what + (fault ? ": " + cause : "")));
    }

    private static void exit(@Nullable String message, int status) {
        LOG.error("not started: {}", message);
        terminate(status, () -> System.err.println("cairn: " + message));
    }

    /** Writes the queued log lines and the last message, and halts the JVM. A log on a hung disk delays that only briefly. */
    private static void terminate(int status, Runnable lastMessage) {
        try {
            CompletableFuture.runAsync(PeerMain::flushLog, task -> DaemonThreads.start("flush-log", task))
                    .completeOnTimeout(null, FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .whenCompleteAsync(
                            (flushed, failure) -> lastMessage.run(), task -> DaemonThreads.start("last-message", task))
                    .orTimeout(2 * FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    private static void flushLog() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
            logback.stop();
        }
    }
}
