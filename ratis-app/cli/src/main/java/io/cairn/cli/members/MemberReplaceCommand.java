package io.cairn.cli.members;

import static io.cairn.cli.members.MemberOutput.initialCluster;
import static io.cairn.cli.members.MemberOutput.json;
import static io.cairn.cli.members.MemberOutput.padded;
import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.api.error.ApiError;
import io.cairn.cli.command.Peers;
import io.cairn.cli.text.CliException;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.admin.MemberPlan;
import io.cairn.client.admin.Members.Member;
import io.cairn.client.admin.Members.MemberAdded;
import io.cairn.client.admin.Members.MemberList;
import io.cairn.client.admin.PlannedChange;
import io.cairn.common.ShellWord;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "replace",
        description = {
            "Replaces a member with a new member",
            "",
            "Adds the new member as a learner, waits until you have started its peer and it has caught"
                    + " up, and then swaps it for the old member. The old member may be running or down. The"
                    + " cluster's fault tolerance does not decrease during the replacement. You can safely"
                    + " interrupt this command and run it again.",
            "",
            "Example:",
            "  cairn member replace n2 --with n4=http://10.0.0.4:2380"
        })
final class MemberReplaceCommand extends MembershipChange {
    private static final String NOT_IN_SYNC = ApiError.LEARNER_NOT_IN_SYNC.text();

    @Option(
            names = "--with",
            paramLabel = "NAME=PEER-URL",
            description = "name and peer URL of the new member (required)")
    private String with = "";

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "how long to wait for the new member to catch up (default: 1h)")
    private Duration timeout = Duration.ofHours(1);

    @Override
    protected void check() {
        onlyArg();
        if (with.indexOf('=') < 1 || newUrls().isEmpty()) {
            throw badArguments("--with NAME=PEER-URL is not provided");
        }
        requirePeerName(newName());
    }

    private String newName() {
        return with.substring(0, with.indexOf('='));
    }

    private List<String> newUrls() {
        String urls = with.substring(with.indexOf('=') + 1);
        return urls.isEmpty() ? List.of() : List.of(urls.split(","));
    }

    @Override
    PlanOutput plan(CairnClient client) {
        long leaving = Peers.memberId(client, onlyArg());
        MemberList list = client.members().list();
        requireUnusedName(list);
        MemberPlan plan = client.members()
                .plan(known(list)
                        .map(learner -> PlannedChange.replace(leaving, learner.id()))
                        .orElseGet(() -> PlannedChange.addReplacement(newName(), newUrls(), leaving)));
        // The command waits for the new member to catch up, so a member that is not in sync yet is not an error.
        MemberPlan waiting = new MemberPlan(plan.steps(), plan.quorums(), "", "");
        return new PlanOutput(
                "replace " + Peers.label(client, leaving) + " with " + newName(),
                plan.error().equals(NOT_IN_SYNC) ? waiting : plan);
    }

    @Override
    void change(CairnClient client) {
        MemberList list = client.members().list();
        requireUnusedName(list);
        Optional<Member> known = known(list);
        boolean gone = list.members().stream().noneMatch(this::isOld);
        if (known.filter(this::isOld).isPresent()) {
            throw new CliException(onlyArg() + " already has that peer URL; its replacement needs a different one");
        }
        if (known.isPresent() && !known.get().learner()) {
            if (!gone) {
                throw new CliException(newName() + " at " + String.join(",", newUrls())
                        + " is already a voter; to finish a replacement that was interrupted, run `cairn member remove "
                        + ShellWord.of(onlyArg()) + "`");
            }
            output(json(list), newName() + " is a member and " + onlyArg() + " is not: nothing to do");
            return;
        }
        if (gone && known.isPresent()) {
            throw new CliException(onlyArg() + " is not a member; to finish a replacement that was interrupted, run"
                    + " `cairn member promote "
                    + Long.toHexString(known.get().id()) + "`");
        }
        long leaving = Peers.memberId(client, onlyArg());
        if (gone) {
            throw new CliException(ApiError.MEMBER_NOT_FOUND.text());
        }
        long by = known.map(Member::id).orElseGet(() -> addLearner(client, leaving));
        new CatchUpProgress(client, console(), timeout).await(by, newName(), () -> swapped(client, leaving, by));
        MemberList now = listAfterSwap(client);
        output(
                json(now).put("removed", Long.toHexString(leaving)).put("added", Long.toHexString(by)),
                "Member " + padded(leaving) + " replaced by " + padded(by) + " in cluster "
                        + padded(now.header().clusterId()));
    }

    private MemberList listAfterSwap(CairnClient client) {
        try {
            return client.members().list();
        } catch (CairnException e) {
            throw new CliException(onlyArg() + " was replaced, but the members cannot be listed: " + e.getMessage());
        }
    }

    private boolean isOld(Member member) {
        return member.label().equals(onlyArg()) || Long.toHexString(member.id()).equals(onlyArg());
    }

    /** Rejects a name under which the new peer could never join, because a member already has it. */
    private void requireUnusedName(MemberList list) {
        boolean joined = known(list).filter(m -> !m.name().isEmpty()).isPresent();
        if (!joined && list.members().stream().anyMatch(m -> m.name().equals(newName()))) {
            throw new CliException("there is already a member named " + newName()
                    + ", so the new peer could not join; choose a new name in --with");
        }
    }

    /** Returns the new member if an earlier attempt has already added it. */
    private Optional<Member> known(MemberList list) {
        return list.members().stream()
                .filter(m -> !Collections.disjoint(m.peerUrls(), newUrls()))
                .findFirst();
    }

    private long addLearner(CairnClient client, long leaving) {
        MemberAdded added = client.members().addReplacement(newName(), newUrls(), leaving);
        long id = added.member().id();
        console().error("Member " + Long.toHexString(id) + " added as learner. Start its peer with");
        console()
                .error("  --name " + ShellWord.of(newName()) + " --initial-cluster-state existing --initial-cluster "
                        + ShellWord.of(initialCluster(added.list(), id, newName())));
        console().flush();
        return id;
    }

    /**
     * Tries to replace the old member with the new member. The cluster rejects this until the new member is in
     * sync.
     */
    private static boolean swapped(CairnClient client, long leaving, long by) {
        try {
            client.members().replace(leaving, by);
            return true;
        } catch (CairnException e) {
            if (e.applied() == Applied.YES) {
                return true;
            }
            if (e.kind() == Kind.FAILED_PRECONDITION && NOT_IN_SYNC.equals(e.getMessage())) {
                return false;
            }
            throw e;
        }
    }
}
