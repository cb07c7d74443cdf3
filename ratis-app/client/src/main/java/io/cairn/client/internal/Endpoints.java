package io.cairn.client.internal;

import io.cairn.api.channel.Endpoint;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * The endpoints that a client takes turns with: the given ones, and those that {@link MemberDiscovery} has learned. All calls
 * go to the current endpoint. The first one is chosen at random, so that clients spread over the peers. Thread-safe.
 */
final class Endpoints {
    private final List<Endpoint> given;

    /** The given addresses that a member has advertised. Only these can be known to be obsolete; others may be proxies. */
    private final Set<String> ofMembers = new HashSet<>();

    private volatile List<Endpoint> known;
    private volatile List<Endpoint> inUse;
    private volatile Endpoint current;

    Endpoints(List<Endpoint> given) {
        this.given = List.copyOf(given);
        this.known = this.given;
        this.inUse = this.given;
        this.current = given.get(ThreadLocalRandom.current().nextInt(given.size()));
    }

    List<Endpoint> given() {
        return given;
    }

    /** Returns the endpoints that are believed to lead to the cluster. */
    List<Endpoint> known() {
        return known;
    }

    /** Returns the known endpoints and, after {@link #fallBack}, the obsolete ones. */
    List<Endpoint> inUse() {
        return inUse;
    }

    Endpoint current() {
        return current;
    }

    /** Switches to the endpoint {@code to}, if {@code from} is still the current endpoint. */
    synchronized void move(Endpoint from, Endpoint to) {
        if (current.equals(from) && inUse.contains(to)) {
            current = to;
        }
    }

    synchronized void moveOn(Endpoint from) {
        move(from, inUse.get((inUse.indexOf(from) + 1) % inUse.size()));
    }

    /** Drops the endpoints of former members, unless none would be left, and returns them. */
    synchronized List<Endpoint> retain(Set<String> advertised) {
        given.stream().map(Endpoint::address).filter(advertised::contains).forEach(ofMembers::add);
        List<Endpoint> all = withGiven();
        List<Endpoint> kept = all.stream()
                .filter(endpoint -> advertised.contains(endpoint.address())
                        || (given.contains(endpoint) && !ofMembers.contains(endpoint.address())))
                .toList();
        List<Endpoint> before = inUse;
        use(kept.isEmpty() ? all : kept);
        return before.stream().filter(endpoint -> !inUse.contains(endpoint)).toList();
    }

    synchronized void add(Endpoint learned) {
        if (known.stream().noneMatch(endpoint -> endpoint.address().equals(learned.address()))) {
            use(Stream.concat(known.stream(), Stream.of(learned)).toList());
        }
    }

    /** Uses all given endpoints again, until the members are next listed. */
    synchronized void fallBack() {
        inUse = withGiven();
    }

    private List<Endpoint> withGiven() {
        return Stream.concat(given.stream(), known.stream()).distinct().toList();
    }

    private void use(List<Endpoint> endpoints) {
        known = endpoints;
        inUse = endpoints;
        if (!endpoints.contains(current)) {
            current = endpoints.get(ThreadLocalRandom.current().nextInt(endpoints.size()));
        }
    }
}
