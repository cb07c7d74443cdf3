package io.cairn.server.boot;

import io.cairn.api.peer.Founder;
import io.cairn.api.peer.HelloResponse;
import io.cairn.api.peer.PeerMember;
import io.cairn.server.boot.Introductions.Round;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.peer.PeerCalls;
import io.cairn.server.raft.ConsensusLog;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.CrashPoint;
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
public final class Boot {
    private static final Logger LOG = LoggerFactory.getLogger(Boot.class);
    private final PeerConfig config;
    private final DataDirectory directory;
    private final ConsensusLog log;
    private final PeerCalls calls;
    private final Joining joining;
    private final RestoredFounding restored;
    private final Founder me;
    private volatile List<Founder> adopted = List.of();
    private volatile String waitingFor = "";

    public Boot(
            PeerConfig config,
            DataDirectory directory,
            ConsensusLog log,
            PeerCalls calls,
            Joining joining,
            RestoredFounding restored) {
        this.config = config;
        this.directory = directory;
        this.log = log;
        this.calls = calls;
        this.joining = joining;
        this.restored = restored;
        this.me = Founder.newBuilder()
                .setName(config.name())
                .setId(directory.identity().id())
                .setPeerUrl(config.advertisePeer().hostPort())
                .build();
    }

    public HelloService hello(io.cairn.statemachine.store.Store store) {
        return new HelloService(directory, me, () -> adopted, restored, log, store);
    }

    /** A human-readable description of what bootstrap is waiting for; empty once it is done. Thread-safe. */
    public String waitingFor() {
        return waitingFor;
    }

    /** Blocks until this peer has joined a cluster. */
    public void run() throws IOException, StartRefused, InterruptedException {
        Identity identity = directory.identity();
        switch (identity.phase()) {
            case NEW -> introduce();
            case SEEDED -> {
                restored.run(me, introductions(), obstacle -> waitingFor = obstacle);
                calls.belongTo(directory.identity().clusterId());
                begin();
            }
            case ADOPTED, RESTORED -> begin();
            case JOINING, LISTED -> {
                waitingFor = identity.claim() == 0
                        ? "this peer to catch up in place of its lost self"
                        : "this peer to catch up before it takes part";
                joining.complete(me);
            }
            case STARTED -> log.takeCalls();
            case REMOVED -> throw new StartRefused("this peer was removed from its cluster");
        }
        waitingFor = "";
    }

    private Introductions introductions() {
        return new Introductions(calls, me, directory.identity().token());
    }

    private void introduce() throws IOException, StartRefused, InterruptedException {
        Introductions introductions = introductions();
        Map<String, String> members = new LinkedHashMap<>();
        config.initialCluster().forEach((name, address) -> members.put(name, address.hostPort()));
        while (true) {
            Round round = introductions.ask(members);
            HelloResponse cluster = withCluster(round.answers());
            if (cluster != null) {
                comeBack(cluster);
                return;
            }
            List<Founder> list = config.joining() ? List.of() : list(round.answers());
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
        return round.answers().values().stream().anyMatch(Boot::isRestored)
                ? "the restored members to found the cluster; this directory is empty, and they must be a majority"
                : decider() + " to fix the list of founders";
    }

    static boolean isRestored(HelloResponse answer) {
        return !answer.getRestoredData().isEmpty();
    }

    private String decider() {
        return config.initialCluster().keySet().iterator().next();
    }

    private static HelloResponse withCluster(Map<String, HelloResponse> answers) {
        return answers.values().stream()
                .filter(HelloResponse::getStarted)
                .findFirst()
                .orElse(null);
    }

    /** The founder list; empty until it is finalized. */
    private List<Founder> list(Map<String, HelloResponse> answers) {
        for (HelloResponse answer : answers.values()) {
            if (Founding.includes(answer.getFoundersList(), me)) {
                return answer.getFoundersList();
            }
        }
        // A peer that has a cluster but is still catching up is not a founder; it will report that cluster later.
        boolean allNew =
                answers.values().stream().allMatch(answer -> answer.getClusterId() == 0 && !isRestored(answer));
        if (!decider().equals(config.name())
                || answers.size() < config.initialCluster().size() - 1
                || !allNew) {
            return List.of();
        }
        List<Founder> all = new ArrayList<>();
        for (String name : config.initialCluster().keySet()) {
            all.add(name.equals(config.name()) ? me : answers.get(name).getMe());
        }
        return all;
    }

    private void adopt(List<Founder> founders) throws IOException {
        long clusterId = Founding.clusterId(founders, directory.identity().token());
        directory.adopt(clusterId, Founding.participants(founders));
        CrashPoint.FOUNDERS_ADOPTED.reached();
        adopted = List.copyOf(founders);
        calls.belongTo(clusterId);
        LOG.info(
                "founding cluster {} with {}",
                Long.toHexString(clusterId),
                founders.stream().map(Founder::getName).toList());
    }

    private void begin() throws IOException {
        Identity identity = directory.identity();
        if (!log.formed()) {
            log.form(identity.clusterId(), new Configuration(identity.founders(), List.of()));
        }
        CrashPoint.LOG_FORMED.reached();
        directory.started();
        CrashPoint.LOG_STARTED.reached();
        log.takeCalls();
    }

    private void comeBack(HelloResponse cluster) throws IOException, StartRefused, InterruptedException {
        if (Founding.includes(cluster.getFoundersList(), me)) {
            adopt(cluster.getFoundersList());
            begin();
            return;
        }
        if (cluster.getMembersList().stream().anyMatch(m -> m.getId() == me.getId())) {
            // This directory is a founder, but the responder has restarted since and no longer reports the list.
            directory.adopt(cluster.getClusterId(), participants(cluster));
            calls.belongTo(cluster.getClusterId());
            begin();
            return;
        }
        boolean known = cluster.getMembersList().stream()
                .anyMatch(
                        m -> m.getName().equals(me.getName()) || m.getAddress().equals(me.getPeerUrl()));
        if (!known) {
            throw new StartRefused("there is a cluster already, and it has no member named '" + me.getName()
                    + "'; correct --name, or run `cairn member add " + me.getName() + " --peer-urls="
                    + config.advertisePeer().url()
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
        calls.belongTo(cluster.getClusterId());
        log.form(cluster.getClusterId(), new Configuration(members, List.of()));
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
