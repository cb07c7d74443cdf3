package io.cairn.consensus.transport;

import io.cairn.common.concurrent.DaemonThreads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Resolves peers' host names off the event loops, and remembers which address worked last. A new leader opens new
 * connections, and must not depend on a name service that may itself depend on the cluster. Thread-safe.
 */
final class AddressResolver {
    /**
     * The shared instance, so that a connection for entries can use the address that a connection for votes has found.
     */
    static final AddressResolver SYSTEM = new AddressResolver(InetAddress::getAllByName);

    /** How long a lookup may take if there is an address to fall back on. It is short compared to an election. */
    private static final long FALL_BACK_AFTER_MILLIS = 250;

    interface NameService {
        InetAddress[] lookUp(String host) throws UnknownHostException;
    }

    private final NameService names;

    /** Starts a thread per lookup: lookups are rare, and the idle threads of a pool would outlive a closed peer. */
    private final Executor threads = lookup -> DaemonThreads.start("peer-resolver", lookup);

    /** At most one lookup per host is running, which bounds the threads. */
    private final Map<String, CompletableFuture<List<InetAddress>>> lookups = new ConcurrentHashMap<>();

    private final Map<String, InetAddress> lastGood = new ConcurrentHashMap<>();

    AddressResolver(NameService names) {
        this.names = names;
    }

    /** Returns the addresses to try, in order. The list is never empty. */
    CompletableFuture<List<InetAddress>> resolve(String host) {
        CompletableFuture<List<InetAddress>> lookup = lookups.compute(
                host,
                (name, last) -> last == null || last.isDone()
                        ? CompletableFuture.supplyAsync(() -> lookUp(host), threads)
                        : last);
        InetAddress known = lastGood.get(host);
        return known == null
                ? lookup
                : lookup.exceptionally(failure -> List.of(known))
                        .completeOnTimeout(List.of(known), FALL_BACK_AFTER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private List<InetAddress> lookUp(String host) {
        try {
            List<InetAddress> found = new ArrayList<>(List.of(names.lookUp(host)));
            // Update the remembered address if the host no longer has it, even if the caller has stopped waiting for
            // this lookup.
            InetAddress first =
                    lastGood.merge(host, found.get(0), (known, other) -> found.contains(known) ? known : other);
            Collections.swap(found, 0, found.indexOf(first));
            return found;
        } catch (UnknownHostException e) {
            throw new CompletionException(e);
        }
    }

    void connected(String host, InetAddress address) {
        lastGood.put(host, address);
    }
}
