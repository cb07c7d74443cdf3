package io.cairn.cli.members;

import static io.cairn.cli.members.MemberOutput.initialCluster;
import static io.cairn.cli.members.MemberOutput.json;
import static io.cairn.cli.members.MemberOutput.padded;
import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.text.CliException;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.admin.Members.Member;
import io.cairn.client.admin.Members.MemberAdded;
import io.cairn.client.admin.PlannedChange;
import io.cairn.common.GoDuration;
import io.cairn.common.ShellWord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "add",
        description = {
            "Adds a member to the cluster",
            "",
            "Start the new member's peer after this command. The member catches up as a learner and is"
                    + " then promoted to a voter automatically, unless you specify --learner or --spare.",
            "",
            "Example:",
            "  cairn member add n4 --peer-urls=http://10.0.0.4:2380"
        })
final class MemberAddCommand extends MembershipChange {
    private static final int SPARES_SINCE_VERSION = 7;

    @Option(
            names = "--peer-urls",
            split = ",",
            paramLabel = "URL",
            description = "peer URLs of the new member (required)")
    private List<String> peerUrls = new ArrayList<>();

    @Option(names = "--learner", description = "keep the member a learner until you run 'cairn member promote'")
    private boolean learner;

    @Option(
            names = "--spare",
            description = "add the member as a spare, which is a learner that automatically replaces a voter that is"
                    + " down")
    private boolean spare;

    @Mixin
    private SpareDelay delay = new SpareDelay();

    @Option(names = "--wait", description = "wait until the member has caught up, and show its progress")
    private boolean wait;

    @Option(names = "--timeout", paramLabel = "DURATION", description = "timeout for --wait (default: 1h)")
    private Duration timeout = Duration.ofHours(1);

    @Override
    protected void check() {
        if (args().isEmpty()) {
            throw badArguments("member name not provided");
        }
        if (args().size() > 1) {
            throw badArguments("too many arguments");
        }
        if (peerUrls.isEmpty()) {
            throw badArguments("member peer urls not provided");
        }
        requirePeerName(name());
        delay.problem(spare).ifPresent(problem -> {
            throw badArguments(problem);
        });
        learner |= spare;
    }

    @Override
    PlanOutput plan(CairnClient client) {
        requireSupport(client);
        return new PlanOutput(
                "add " + name() + (learner ? " as a learner" : "") + (spare ? ", and mark it as a spare" : ""),
                client.members().plan(PlannedChange.add(name(), peerUrls, learner)));
    }

    @Override
    void change(CairnClient client) {
        requireSupport(client);
        MemberAdded added = client.members().add(name(), peerUrls, learner);
        warnIfNameIsTaken(added);
        if (spare) {
            markAsSpare(client, added.member().id());
        }
        output(() -> json(added), () -> show(added));
        if (wait) {
            console().flush();
            long id = added.member().id();
            new CatchUpProgress(client, console(), timeout).await(id, name(), joined(client, id));
        }
    }

    /**
     * Checks that the cluster version supports spares. This must happen before the member is added, because a learner
     * that has not started would prevent the upgrade from being finalized.
     */
    private void requireSupport(CairnClient client) {
        if (spare && client.maintenance().planUpgrade().before().cluster() < SPARES_SINCE_VERSION) {
            throw new CliException("nothing was changed: spares need cluster version " + SPARES_SINCE_VERSION
                    + ". Upgrade all members, and run: cairn upgrade finalize");
        }
    }

    /** A duplicate name is not an error, because a member may be added under the name of the one that it replaces. */
    private void warnIfNameIsTaken(MemberAdded added) {
        long id = added.member().id();
        if (added.list().members().stream()
                .anyMatch(m -> m.id() != id && m.name().equals(name()))) {
            console()
                    .error("warning: another member is already named " + name() + ", and commands that are given this"
                            + " name act on that member. If this is a mistake, run `cairn member remove "
                            + Long.toHexString(id) + "`");
        }
    }

    private void markAsSpare(CairnClient client, long id) {
        try {
            client.members().setSpare(id, delay.value());
        } catch (CairnException e) {
            if (e.applied() != Applied.YES) {
                throw new CliException(name() + " was added as a learner, but may not be a spare: " + e.getMessage()
                        + ". To finish, run: cairn member spare " + Long.toHexString(id) + " --after="
                        + GoDuration.format(delay.value()));
            }
        }
        console().error(delay.describe(name()));
    }

    private BooleanSupplier joined(CairnClient client, long id) {
        Predicate<Member> done = m -> m.id() == id && !m.name().isEmpty() && m.learner() == learner;
        return () -> client.members().list().members().stream().anyMatch(done);
    }

    private String name() {
        return args().get(0);
    }

    private void show(MemberAdded added) {
        console()
                .line("Member " + padded(added.member().id()) + " added" + (learner ? " as learner" : "")
                        + " to cluster " + padded(added.list().header().clusterId()));
        console().line("");
        console().line("ETCD_NAME=" + ShellWord.inQuotes(name()));
        console()
                .line("ETCD_INITIAL_CLUSTER="
                        + ShellWord.inQuotes(
                                initialCluster(added.list(), added.member().id(), name())));
        console()
                .line("ETCD_INITIAL_ADVERTISE_PEER_URLS="
                        + ShellWord.inQuotes(String.join(",", added.member().peerUrls())));
        console().line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }
}
