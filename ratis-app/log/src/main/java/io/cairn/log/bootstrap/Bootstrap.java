package io.cairn.log.bootstrap;

import io.cairn.log.LogOptions;
import io.cairn.log.StartRefusedException;
import io.cairn.log.bootstrap.Introductions.Round;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.proto.HelloResponse;
import io.cairn.log.proto.InitialMember;
import io.cairn.log.proto.PeerMember;
import io.cairn.log.ratis.RatisServer;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps a data directory into a cluster. Founders exchange identities until all have responded; the first one in
 * the list then finalizes the founder list and the others adopt it. If any peer reports an existing cluster, founding
 * stops: this peer was a member and rejoins under a new identity. Blocks until done.
 */
public final class Bootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);
    private final LogOptions options;
    private final DataDirectory directory;
    private final RatisServer server;
    private final PeerCalls calls;
    private final Joining joining;
    private final RestoredFounding restored;
    private final InitialMember me;
    private volatile List<InitialMember> adopted = List.of();
    private volatile String waitingFor = "";

    public Bootstrap(
            LogOptions options,
            DataDirectory directory,
            RatisServer server,
            PeerCalls calls,
            Joining joining,
            RestoredFounding restored) {
        this.options = options;
        this.directory = directory;
        this.server = server;
        this.calls = calls;
        this.joining = joining;
        this.restored = restored;
        this.me = InitialMember.newBuilder()
                .setName(options.name())
                .setId(directory.identity().id())
                .setPeerUrl(options.address().advertised().hostPort())
                .build();
    }

    public HelloService hello(Store store) {
        return new HelloService(directory, me, () -> adopted, restored, server.log(), store);
    }

    /** A human-readable description of what bootstrap is waiting for; empty once it is done. Thread-safe. */
    public String waitingFor() {
        return waitingFor;
    }

    /** Blocks until this peer has joined a cluster. */
    public void run() throws IOException, StartRefusedException, InterruptedException {
        Identity identity = directory.identity();
        switch (identity.phase()) {
            case NEW -> introduce();
            case SEEDED -> {
                restored.run(me, introductions(), obstacle -> waitingFor = obstacle);
                begin();
            }
            case ADOPTED, RESTORED -> begin();
            case JOINING, LISTED -> {
                waitingFor = identity.claim() == 0
                        ? "this peer to catch up in place of its lost self"
                        : "this peer to catch up before it takes part";
                joining.complete(me);
            }
            case STARTED -> server.acceptRaftCalls();
            case REMOVED -> throw new StartRefusedException("this peer was removed from its cluster");
        }
        waitingFor = "";
    }

    private Introductions introductions() {
        return new Introductions(calls, me, directory.identity().token());
    }

    private void introduce() throws IOException, StartRefusedException, InterruptedException {
        Introductions introductions = introductions();
        Map<String, String> members = new LinkedHashMap<>();
        options.cluster().members().forEach((name, address) -> members.put(name, address.hostPort()));
        while (true) {
            Round round = introductions.ask(members);
            HelloResponse cluster = withCluster(round.answers());
            if (cluster != null) {
                comeBack(cluster);
                return;
            }
            List<InitialMember> list = options.cluster().joining() ? List.of() : list(round.answers());
            if (!list.isEmpty()) {
                adopt(list);
                begin();
                return;
            }
            waitingFor = obstacle(round);
            introductions.pause(waitingFor);
        }
    }

    private String obstacle(Round round) {
        if (!round.silent().isEmpty()) {
            return round.waitingForSilent();
        }
        return round.answers().values().stream().anyMatch(Bootstrap::isRestored)
                ? "the restored members to found the cluster; this directory is empty, and they must be a majority"
                : decider() + " to fix the list of founders";
    }

    static boolean isRestored(HelloResponse answer) {
        return !answer.getRestoredData().isEmpty();
    }

    private String decider() {
        return options.cluster().members().keySet().iterator().next();
    }

    private static HelloResponse withCluster(Map<String, HelloResponse> answers) {
        return answers.values().stream()
                .filter(HelloResponse::getStarted)
                .findFirst()
                .orElse(null);
    }

    /** The founder list; empty until it is finalized. */
    private List<InitialMember> list(Map<String, HelloResponse> answers) {
        for (HelloResponse answer : answers.values()) {
            if (Founding.includes(answer.getFoundersList(), me)) {
                return answer.getFoundersList();
            }
        }
        // A peer that has a cluster but is still catching up is not a founder; it will report that cluster later.
        boolean allNew =
                answers.values().stream().allMatch(answer -> answer.getClusterId() == 0 && !isRestored(answer));
        if (!decider().equals(options.name())
                || answers.size() < options.cluster().members().size() - 1
                || !allNew) {
            return List.of();
        }
        List<InitialMember> all = new ArrayList<>();
        for (String name : options.cluster().members().keySet()) {
            all.add(name.equals(options.name()) ? me : answers.get(name).getMe());
        }
        return all;
    }

    private void adopt(List<InitialMember> founders) throws IOException {
        long clusterId = Founding.clusterId(founders, directory.identity().token());
        directory.adopt(clusterId, Founding.participants(founders));
        CrashPoint.FOUNDERS_ADOPTED.reached();
        adopted = List.copyOf(founders);
        LOG.info(
                "founding cluster {} with {}",
                Long.toHexString(clusterId),
                founders.stream().map(InitialMember::getName).toList());
    }

    private void begin() throws IOException {
        Identity identity = directory.identity();
        if (!server.log().isOpen()) {
            server.createLog(identity.clusterId(), new Configuration(identity.founders(), List.of()));
        }
        CrashPoint.LOG_FORMED.reached();
        directory.started();
        CrashPoint.LOG_STARTED.reached();
        server.acceptRaftCalls();
    }

    private void comeBack(HelloResponse cluster) throws IOException, StartRefusedException, InterruptedException {
        if (Founding.includes(cluster.getFoundersList(), me)) {
            adopt(cluster.getFoundersList());
            begin();
            return;
        }
        if (cluster.getMembersList().stream().anyMatch(m -> m.getId() == me.getId())) {
            // This directory is a founder, but the responder has restarted since and no longer reports the list.
            directory.adopt(cluster.getClusterId(), participants(cluster));
            begin();
            return;
        }
        boolean known = cluster.getMembersList().stream()
                .anyMatch(
                        m -> m.getName().equals(me.getName()) || m.getAddress().equals(me.getPeerUrl()));
        if (!known) {
            throw new StartRefusedException("there is a cluster already, and it has no member named '" + me.getName()
                    + "'; correct --name, or run `cairn member add " + me.getName() + " --peer-urls="
                    + options.address().advertised().url()
                    + "` and start this peer with --initial-cluster-state=existing");
        }
        LOG.warn(
                "this peer's directory is new, but cluster {} knows {}: joining in place of the lost one",
                Long.toHexString(cluster.getClusterId()),
                me.getName());
        waitingFor = "this peer to catch up in place of its lost self";
        List<Participant> members = participants(cluster);
        members.add(new Participant(me.getId(), me.getPeerUrl(), false));
        directory.join(cluster.getClusterId(), members);
        server.createLog(cluster.getClusterId(), new Configuration(members, List.of()));
        joining.complete(me);
    }

    private static List<Participant> participants(HelloResponse cluster) {
        List<Participant> members = new ArrayList<>();
        for (PeerMember m : cluster.getMembersList()) {
            members.add(new Participant(m.getId(), m.getAddress(), m.getVoter()));
        }
        return members;
    }
}
