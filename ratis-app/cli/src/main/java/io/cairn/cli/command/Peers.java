package io.cairn.cli.command;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.GoQuoted;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.Members.Member;
import io.cairn.client.admin.Members.MemberList;
import io.cairn.client.admin.Status.EtcdStatus;
import io.cairn.tools.ToolException;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Discovers the peers of a cluster and queries them. It reads only their local state, so it works without a quorum. */
public final class Peers {
    /** The advice for a peer that {@linkplain Peer#lacksClientPort lacks a client port}. */
    public static final String CLIENT_PORT_ADVICE =
            "unless it is still starting, restart it with the setting listen-client-urls";

    private static final int HEX = 16;

    private Peers() {}

    /**
     * Returns all members, ordered by name.
     *
     * @throws CliException if no endpoint provides the member list
     */
    public static List<Peer> all(CairnClient client) {
        List<Response<MemberList>> responses =
                query(client.endpoints(), client.members().async()::listAt);
        Map<String, MemberList> lists = successes(client.endpoints(), responses);
        if (members(client, lists).isEmpty()) {
            throw new CliException("cannot get the member list: " + whyNoMembers(responses));
        }
        // A partitioned endpoint does not know about members that were added after the partition. The other members in
        // its list may know about them, so query those members too.
        List<String> others = endpoints(members(client, lists)).stream()
                .filter(endpoint -> !client.endpoints().contains(endpoint))
                .distinct()
                .toList();
        lists.putAll(successes(others, query(others, client.members().async()::listAt)));
        List<Peer> members = located(client, lists);
        for (Peer member : members) {
            MemberList list = lists.get(member.endpoint());
            if (list != null && list.header().memberId() != member.id()) {
                throw new CliException(member.label() + ": " + anotherMemberAt(member));
            }
        }
        return members;
    }

    /** Returns the error message for a member whose client URL is served by a different member. */
    public static String anotherMemberAt(Peer member) {
        return "another member responds at " + member.endpoint()
                + "; correct --advertise-client-urls, or list every member in --endpoints";
    }

    /**
     * Returns the client URLs of the members, for the commands that mirror etcdctl. Reports each member that has
     * started but has no client URL.
     *
     * @param skipped receives a line for each such member
     */
    public static List<String> clientUrls(List<Member> members, Consumer<String> skipped) {
        members.stream()
                .filter(member ->
                        !member.name().isEmpty() && member.clientUrls().isEmpty())
                .forEach(member -> skipped.accept(
                        member.name() + " was left out, since it has no client port; " + CLIENT_PORT_ADVICE));
        return members.stream().flatMap(member -> member.clientUrls().stream()).toList();
    }

    /**
     * Returns all members like {@link #all}, for commands that must work during an outage. If no member list is
     * available, returns the endpoints as peers that are not {@linkplain Peer#isListed listed}. These may be only a
     * part of the cluster.
     */
    public static List<Peer> allOrEndpoints(CairnClient client) {
        return allOrEndpoints(client, lists(client));
    }

    /** Like {@link #allOrEndpoints(CairnClient)}, given the member list of each endpoint that has responded. */
    public static List<Peer> allOrEndpoints(CairnClient client, Map<String, MemberList> lists) {
        List<Peer> members = located(client, lists);
        return members.isEmpty()
                ? client.endpoints().stream()
                        .map(endpoint -> new Peer("", 0, endpoint))
                        .toList()
                : members;
    }

    private static List<Peer> located(CairnClient client, Map<String, MemberList> lists) {
        List<CompletableFuture<Peer>> located = members(client, lists).stream()
                .map(peer -> locate(client, peer, lists))
                .toList();
        return located.stream().map(CompletableFuture::join).toList();
    }

    /**
     * Finds the endpoint of a member. The listed client URL may be outdated, because a member cannot publish a new URL
     * without a majority. If the member does not respond at its listed URL, this method returns another endpoint at
     * which the member has responded.
     */
    private static CompletableFuture<Peer> locate(CairnClient client, Peer listed, Map<String, MemberList> lists) {
        List<String> responded = lists.entrySet().stream()
                .filter(list -> list.getValue().header().memberId() == listed.id())
                .map(Map.Entry::getKey)
                .toList();
        if (responded.isEmpty() || responded.contains(listed.endpoint())) {
            return CompletableFuture.completedFuture(listed);
        }
        Peer found = new Peer(listed.name(), listed.id(), responded.get(0));
        try {
            return client.members()
                    .async()
                    .listAt(listed.endpoint())
                    .thenApply(list -> list.header().memberId() == listed.id() ? listed : found)
                    .exceptionally(silent -> found);
        } catch (IllegalArgumentException unusable) {
            return CompletableFuture.completedFuture(found);
        }
    }

    /**
     * Returns the newest member list of any endpoint, which may be out of date. Returns empty if no endpoint provides a
     * list.
     */
    public static Optional<MemberList> lastKnownMembers(CairnClient client) {
        return newest(lists(client));
    }

    /** Returns the peer at the first endpoint that responds. */
    public static Peer connected(CairnClient client) {
        String failures = "";
        for (String endpoint : client.endpoints()) {
            Response<EtcdStatus> response = Response.of(client.status().async().etcd(endpoint));
            if (response instanceof Response.Success<EtcdStatus> given) {
                long id = given.value().header().memberId();
                return new Peer(name(members(client, lists(client)), id), id, endpoint);
            }
            failures = response.error();
        }
        throw new CliException(failures);
    }

    /** Returns all members if {@code cluster} is set, and otherwise the connected peer. */
    public static List<Peer> chosen(CairnClient client, boolean cluster) {
        return cluster ? all(client) : List.of(connected(client));
    }

    /** Returns the member ID of the leader in the newest term that any endpoint knows, or 0 if none knows a leader. */
    public static long leader(CairnClient client, List<String> endpoints) {
        return query(endpoints, client.status().async()::etcd).stream()
                .flatMap(response -> response.either(Stream::of, error -> Stream.<EtcdStatus>of()))
                .filter(status -> status.leader() != 0)
                .max(Comparator.comparingLong(EtcdStatus::raftTerm))
                .map(EtcdStatus::leader)
                .orElse(0L);
    }

    /** Returns the leader. Throws a {@link CliException} if no leader is known or the leader has no client endpoint. */
    public static Peer leading(CairnClient client) {
        List<Peer> peers = allOrEndpoints(client);
        long id = leader(client, client.endpoints());
        Peer leader = peers.stream()
                .filter(peer -> id != 0 && peer.id() == id && peer.started())
                .findFirst()
                .orElseThrow(() -> new CliException("no leader known at " + String.join(", ", client.endpoints())));
        if (leader.lacksClientPort()) {
            throw new CliException("the leader, " + leader.label() + ", has no client port; " + CLIENT_PORT_ADVICE);
        }
        return leader;
    }

    /** Calls all endpoints concurrently, and returns the responses in the order of the endpoints. */
    public static <T> List<Response<T>> query(List<String> endpoints, Function<String, CompletableFuture<T>> call) {
        List<CompletableFuture<Response<T>>> pending =
                endpoints.stream().map(endpoint -> start(endpoint, call)).toList();
        return pending.stream().map(CompletableFuture::join).toList();
    }

    /** Calls one endpoint. */
    public static <T> Response<T> query(String endpoint, Function<String, CompletableFuture<T>> call) {
        return start(endpoint, call).join();
    }

    public static List<String> endpoints(Collection<Peer> peers) {
        return peers.stream().map(Peer::endpoint).toList();
    }

    /** Maps each source to its successful response, in the order of the sources. */
    public static <K, T> Map<K, T> successes(List<K> sources, List<Response<T>> responses) {
        Map<K, T> values = new LinkedHashMap<>();
        for (int i = 0; i < sources.size(); i++) {
            if (responses.get(i) instanceof Response.Success<T> given) {
                values.put(sources.get(i), given.value());
            }
        }
        return values;
    }

    /** Calls one endpoint without waiting for its response. */
    public static <T> CompletableFuture<Response<T>> start(
            String endpoint, Function<String, CompletableFuture<T>> call) {
        if (endpoint.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new Response.Failure<>("it has never started, or has no client port"));
        }
        try {
            CompletableFuture<T> response = call.apply(endpoint);
            return response.handle((value, failure) -> Response.of(response));
        } catch (IllegalArgumentException unusable) {
            return CompletableFuture.completedFuture(new Response.Failure<>(String.valueOf(unusable.getMessage())));
        }
    }

    public static String name(List<Peer> peers, long id) {
        return peers.stream()
                .filter(peer -> peer.id() == id)
                .map(Peer::name)
                .findFirst()
                .orElse("");
    }

    /** Returns the name of a member for use in a message, or its ID if no endpoint knows the name. */
    public static String label(CairnClient client, long id) {
        String name = name(members(client, lists(client)), id);
        return name.isEmpty() ? Long.toHexString(id) : name;
    }

    /** Returns the member list of each endpoint that responds. */
    private static Map<String, MemberList> lists(CairnClient client) {
        return successes(
                client.endpoints(), query(client.endpoints(), client.members().async()::listAt));
    }

    /**
     * Returns the member list with the highest term. Among lists of that term, prefers the list that the most members
     * report.
     */
    private static Optional<MemberList> newest(Map<String, MemberList> lists) {
        return lists.values().stream()
                .filter(list -> !list.members().isEmpty())
                .max(Comparator.<MemberList>comparingLong(list -> list.header().term())
                        .thenComparingLong(list -> lists.values().stream()
                                .filter(other -> other.members().equals(list.members()))
                                .map(other -> other.header().memberId())
                                .distinct()
                                .count()));
    }

    private static List<Peer> members(CairnClient client, Map<String, MemberList> lists) {
        return newest(lists).map(list -> listed(client, list)).orElse(List.of());
    }

    /** Returns the members of a list, ordered by name. */
    public static List<Peer> listed(CairnClient client, MemberList list) {
        return list.members().stream()
                .map(member -> peer(member, client.isTlsEnabled()))
                .sorted(Comparator.comparing(Peer::name))
                .toList();
    }

    /**
     * Converts a member to a peer, preferring a client URL with the client's scheme. The {@code http://} prefix is
     * removed unless the client uses TLS, because such a client would use TLS for an endpoint without a scheme.
     */
    private static Peer peer(Member member, boolean tls) {
        String url = member.clientUrls().stream()
                .min(Comparator.comparing(candidate -> candidate.startsWith("https://") != tls))
                .orElse("");
        return new Peer(
                member.label(),
                member.id(),
                tls ? url : url.replaceFirst("^http://", ""),
                !member.name().isEmpty());
    }

    /**
     * Returns the ID of a member that is given by its name or, as in etcdctl, by its hexadecimal ID. If the argument
     * matches both, the name takes precedence.
     */
    public static long memberId(CairnClient client, String nameOrId) {
        return memberId(client, nameOrId, "");
    }

    /** Resolves a member like {@link #memberId}, but begins the error message with etcdctl's text. */
    public static long etcdctlMemberId(CairnClient client, String nameOrId) {
        return memberId(
                client,
                nameOrId,
                "bad member ID arg (strconv.ParseUint: parsing " + GoQuoted.quote(nameOrId)
                        + ": invalid syntax), expecting ID in Hex\n");
    }

    private static long memberId(CairnClient client, String nameOrId, String errorPrefix) {
        List<Response<MemberList>> responses =
                query(client.endpoints(), client.members().async()::listAt);
        List<Peer> peers = members(client, successes(client.endpoints(), responses));
        List<Peer> named =
                peers.stream().filter(peer -> peer.name().equals(nameOrId)).toList();
        if (named.size() == 1) {
            return named.get(0).id();
        }
        // A member may be added under the name of the one that it is to replace.
        List<Peer> started = named.stream().filter(Peer::started).toList();
        if (started.size() == 1) {
            return started.get(0).id();
        }
        if (named.size() > 1) {
            throw badArguments("more than one member is named " + nameOrId + "; give its ID");
        }
        try {
            return Long.parseUnsignedLong(nameOrId, HEX);
        } catch (NumberFormatException e) {
            if (peers.isEmpty()) {
                throw new CliException("cannot look up the member " + nameOrId + ": " + whyNoMembers(responses));
            }
            String names = String.join(", ", peers.stream().map(Peer::label).toList());
            throw badArguments(errorPrefix + "no member is named " + nameOrId + "; there are " + names);
        }
    }

    private static String whyNoMembers(List<Response<MemberList>> responses) {
        return responses.stream()
                .map(response ->
                        response.isSuccess() ? "a peer responds but knows no members yet" : response.errorWithAdvice())
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /**
     * A member and where to reach it.
     *
     * @param name the member's name; empty if unknown
     * @param id the member ID; 0 if unknown
     * @param endpoint the member's client endpoint; empty if its peer has never started, or has no client port
     * @param started whether its peer is known to have started in this cluster, or was restored from a backup
     */
    public record Peer(String name, long id, String endpoint, boolean started) {
        /** Creates a peer that does not come from a member list. */
        public Peer(String name, long id, String endpoint) {
            this(name, id, endpoint, !endpoint.isEmpty());
        }

        /** Returns whether the peer is known to be a member, rather than only an endpoint that the user specified. */
        public boolean isListed() {
            return id != 0;
        }

        /**
         * Returns true for an embedded peer without a client port, and for a restored peer that has not started yet.
         */
        public boolean lacksClientPort() {
            return started && endpoint.isEmpty();
        }

        /** Returns the name to display. Falls back to the endpoint and then to the ID if the name is unknown. */
        public String label() {
            if (!name.isEmpty()) {
                return name;
            }
            return endpoint.isEmpty() ? Long.toHexString(id) : endpoint;
        }
    }

    /** The response of one peer, or why there is none. */
    public sealed interface Response<T> {
        record Success<T>(T value) implements Response<T> {
            @Override
            public String error() {
                return "";
            }
        }

        record Failure<T>(String error) implements Response<T> {}

        /** Returns the error message, or an empty string for a success. */
        String error();

        /** Waits for the call, which has its own deadline. */
        static <T> Response<T> of(CompletableFuture<T> call) {
            try {
                return new Success<>(call.join());
            } catch (CompletionException e) {
                if (e.getCause() instanceof CairnException failure) {
                    return new Failure<>(ToolException.describe(failure));
                }
                throw e;
            }
        }

        /** Returns the error message, followed by advice if the peer requires a login. */
        default String errorWithAdvice() {
            return error().endsWith("user name is empty") ? error() + "; log in with --user" : error();
        }

        /** Returns whether the error came from the peer, rather than from a failure to reach it. */
        default boolean isRejection() {
            return error().startsWith("etcdserver: ") || error().startsWith("cairn: ");
        }

        default boolean isSuccess() {
            return this instanceof Success;
        }

        default <R> R either(Function<T, R> onSuccess, Function<String, R> onFailure) {
            return this instanceof Success<T> success ? onSuccess.apply(success.value()) : onFailure.apply(error());
        }
    }
}
