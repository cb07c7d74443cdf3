package io.cairn.consensus.control;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.Placement;
import io.cairn.store.cluster.SetMaintenance;
import io.cairn.store.cluster.SetSpare;
import io.cairn.store.command.Command;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the commands of a transcript on a {@link ModelCluster}. src/test/README.md describes them. */
final class Commands {
    private static final Pattern DURATION = Pattern.compile("(\\d+)(ms|s|m)");

    private final long seed;
    private ModelCluster cluster;

    Commands(long seed) {
        this.seed = seed;
    }

    ModelCluster cluster() {
        return cluster;
    }

    /** Runs commands in order, and returns the lines that they print. */
    List<String> run(String... commands) {
        for (String command : commands) {
            execute(command.split(" "));
        }
        List<String> printed = List.copyOf(cluster.events);
        cluster.events.clear();
        return printed;
    }

    private void execute(String[] words) {
        switch (words[0]) {
            case "cluster" ->
                cluster = new ModelCluster(
                        seed, Integer.parseInt(words[1]), words.length > 2 ? Integer.parseInt(words[2]) : 0);
            case "run" -> cluster.time.advance(duration(words[1]));
            case "suspend" -> cluster.time.pause(duration(words[1]));
            case "write" -> cluster.clients.start(hosts(words[1]), Integer.parseInt(words[2]), duration(words[3]));
            case "stop" -> hosts(words[1]).forEach(cluster::stop);
            case "start" -> hosts(words[1]).forEach(cluster::start);
            case "set" ->
                hosts(words[1])
                        .forEach(host -> Stream.of(words).skip(2).forEach(setting -> set(host, setting.split("="))));
            case "spare" ->
                propose(new SetSpare(id(words[1]), duration(words[2]).toMillis()));
            case "maintenance" -> propose(new SetMaintenance(id(words[1]), words[2].equals("on")));
            case "add" ->
                change(new MemberChange.Add(id(words[1]), words[1], List.of("http://h:" + id(words[1])), false));
            case "remove" -> change(new MemberChange.Remove(id(words[1])));
            case "promote" -> change(new MemberChange.Promote(id(words[1])));
            case "replace" -> change(new MemberChange.Replace(id(words[1]), id(words[2])));
            case "transfer" -> cluster.leader().ifPresent(leader -> report(leader.transfers.transfer(id(words[1]))));
            case "why" -> cluster.events.add(cluster.leader().orElseThrow().loop.preference());
            case "plan-remove" ->
                cluster.leader()
                        .orElseThrow()
                        .members
                        .plan(new MemberChange.Remove(id(words[1])))
                        .thenAccept(plan -> cluster.events.add(plan.steps().getLast()));
            case "status" -> cluster.events.add(status());
            default -> throw new IllegalArgumentException(String.join(" ", words));
        }
    }

    private static void set(Host host, String[] setting) {
        String value = setting[1];
        switch (setting[0]) {
            case "disk" -> host.disk.set(value);
            case "apply" -> host.apply.set(value);
            case "event-loop" -> host.eventLoop.set(value);
            case "ratis" -> host.ratis.set(value);
            case "calls" -> host.calls.set(value);
            case "control-loop" -> host.timer.set(value);
            case "delay" -> host.delay = duration(value);
            case "rate" -> host.bytesPerSecond = Long.parseLong(value);
            case "burst" -> host.burstBytes = Long.parseLong(value);
            case "frames" -> host.frameBytesMax = Integer.parseInt(value);
            case "firewall" -> host.firewalled = value.equals("on");
            case "snapshot" -> host.cutOff = value.equals("fetching");
            case "quota" -> host.overQuota = value.equals("exceeded");
            case "space" -> host.diskFull = value.equals("low");
            case "priority" -> host.placement = new Placement(host.placement.zone(), Integer.parseInt(value));
            case "zone" -> host.placement = new Placement(value, host.placement.leaderPriority());
            case "term-write" -> host.failsTermWrite = value.equals("fails");
            default -> throw new IllegalArgumentException(setting[0]);
        }
    }

    private void propose(Command command) {
        cluster.leader().orElseThrow().propose(command, 0);
        cluster.time.advance(Duration.ofMillis(100));
    }

    private void change(MemberChange change) {
        cluster.leader().ifPresent(leader -> report(leader.members.change(change)));
    }

    private void report(CompletableFuture<?> response) {
        response.whenComplete((done, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof MemberChangeException rejected) {
                cluster.events.add("rejected: " + rejected.detail());
            } else {
                cluster.events.add(cause == null ? "accepted" : "failed: " + cause.getMessage());
            }
        });
    }

    private String status() {
        String leader = cluster.leader()
                .map(peer ->
                        "n" + peer.host.id + " leads, " + peer.monitor.current().toleratedFailures() + " may fail")
                .orElse("no leader");
        List<Long> serving = cluster.hosts.keySet().stream()
                .filter(id -> cluster.clients.writesThrough(id)
                        && cluster.clients.waiting(id).toSeconds() < 3)
                .toList();
        return leader + (serving.isEmpty() ? "" : "; writes succeed through " + ModelCluster.names(serving));
    }

    /** @param names "all", or names such as "n1,n3" */
    private List<Host> hosts(String names) {
        return names.equals("all")
                ? List.copyOf(cluster.hosts.values())
                : Stream.of(names.split(","))
                        .map(name -> cluster.hosts.get(id(name)))
                        .toList();
    }

    private static long id(String name) {
        return Long.parseLong(name.substring(1));
    }

    static Duration duration(String text) {
        Matcher parts = DURATION.matcher(text);
        assertTrue(parts.matches(), text);
        long millis = Map.of("ms", 1, "s", 1000, "m", 60_000).get(parts.group(2));
        return Duration.ofMillis(millis * Long.parseLong(parts.group(1)));
    }
}
