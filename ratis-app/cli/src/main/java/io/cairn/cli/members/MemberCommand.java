package io.cairn.cli.members;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.Peers;
import io.cairn.cli.members.ClusterHealth.MemberHealth;
import io.cairn.cli.members.MembershipPlanner.Plan;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.GoQuoted;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.KvJson;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.admin.Members.Member;
import io.cairn.client.admin.Members.MemberAdded;
import io.cairn.client.admin.Members.MemberList;
import io.cairn.tools.ToolException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "member",
        description = "Membership related commands",
        subcommands = {
            MemberCommand.ListMembers.class,
            MemberCommand.Add.class,
            MemberCommand.Remove.class,
            MemberCommand.Promote.class,
            MemberCommand.Update.class,
            MemberCommand.Replace.class,
            ResetCommand.class
        })
public final class MemberCommand extends CommandGroup {
    @Command(name = "list", description = "Lists all members in the cluster")
    static final class ListMembers extends ClientCommand {
        @Override
        protected int run(CairnClient client) {
            try {
                show(client.members().list());
                return ExitCode.OK;
            } catch (CairnException failure) {
                if (failure.kind() != Kind.TIMEOUT
                        && failure.kind() != Kind.NO_LEADER
                        && failure.kind() != Kind.UNAVAILABLE) {
                    throw failure;
                }
                show(Peers.lastKnownMembers(client).orElseThrow(() -> failure));
                throw new CliException("no majority confirmed this list, so it may be out of date; see cairn doctor");
            }
        }

        private void show(MemberList list) {
            if (wantsJson()) {
                print(json(list));
            } else {
                Table table = new Table("id", "status", "name", "peer addrs", "client addrs", "is learner");
                list.members().forEach(member -> addRow(table, member));
                print(table);
            }
        }

        private static void addRow(Table table, Member member) {
            table.row(
                    Long.toHexString(member.id()),
                    member.name().isEmpty() ? "unstarted" : "started",
                    member.name(),
                    String.join(",", member.peerUrls()),
                    String.join(",", member.clientUrls()),
                    member.learner());
        }
    }

    /** Changes the membership or, with {@code --plan}, only prints what the change would do. */
    abstract static class Change extends ClientCommand {
        @Option(
                names = "--plan",
                description = "dry run: print the steps and the quorum at each stage; exits with 1 if the change would"
                        + " be rejected")
        private boolean plan;

        @Parameters(
                paramLabel = "MEMBER",
                hideParamSyntax = true,
                arity = "0..*",
                description = "member name or, for an existing member, its ID")
        private List<String> args = new ArrayList<>();

        abstract Plan plan(CairnClient client);

        abstract void change(CairnClient client);

        @Override
        protected final int run(CairnClient client) {
            if (plan) {
                return show(plan(client));
            }
            try {
                change(client);
                return ExitCode.OK;
            } catch (CairnException rejected) {
                if (rejected.kind() != Kind.FAILED_PRECONDITION) {
                    throw rejected;
                }
                console().error("Error: " + ToolException.describe(rejected));
                explain(client);
                return ExitCode.ERROR;
            }
        }

        private int show(Plan shown) {
            output(shown::json, () -> shown.print(console()));
            if (!shown.refusal().isEmpty()) {
                console().error("Error: the change would be rejected: " + shown.refusal());
                return ExitCode.ERROR;
            }
            return ExitCode.OK;
        }

        /** Adds the reason to etcd's message, which has none. */
        private void explain(CairnClient client) {
            try {
                String refusal = plan(client).refusal();
                if (!refusal.isEmpty()) {
                    console().error(refusal);
                }
            } catch (CairnException | CliException unknown) {
                // The error itself has been printed.
                return;
            }
        }

        final List<String> args() {
            return args;
        }

        final String onlyArg() {
            if (args.size() != 1) {
                throw badArguments("member ID is not provided");
            }
            return args.get(0);
        }
    }

    /** Changes one existing member. */
    abstract static class ChangeOne extends Change {
        private final String done;

        /** @param done what has happened to the member, as in "removed from" the cluster */
        ChangeOne(String done) {
            this.done = done;
        }

        abstract Plan plan(MembershipPlanner planner, MemberHealth member);

        abstract MemberList change(CairnClient client, long id);

        /** Finds the member and checks whatever etcdctl checks after that. */
        long id(CairnClient client) {
            return Peers.memberId(client, onlyArg());
        }

        @Override
        protected final void check() {
            onlyArg();
        }

        @Override
        final Plan plan(CairnClient client) {
            long id = id(client);
            ClusterHealth health = ClusterHealth.of(client);
            return plan(new MembershipPlanner(health), health.member(id));
        }

        @Override
        final void change(CairnClient client) {
            long id = id(client);
            MemberList list = change(client, id);
            output(
                    json(list),
                    "Member " + padded(id) + " " + done + " cluster "
                            + padded(list.header().clusterId()));
        }
    }

    @Command(name = "remove", description = "Removes a member from the cluster")
    static final class Remove extends ChangeOne {
        Remove() {
            super("removed from");
        }

        @Override
        Plan plan(MembershipPlanner planner, MemberHealth member) {
            return planner.remove(member);
        }

        @Override
        MemberList change(CairnClient client, long id) {
            return client.members().remove(id);
        }
    }

    @Command(name = "promote", description = "Promotes a non-voting member in the cluster")
    static final class Promote extends ChangeOne {
        Promote() {
            super("promoted in");
        }

        @Override
        Plan plan(MembershipPlanner planner, MemberHealth member) {
            return planner.promote(member);
        }

        @Override
        MemberList change(CairnClient client, long id) {
            return client.members().promote(id);
        }
    }

    @Command(
            name = "update",
            description = {"Updates a member in the cluster", "Afterwards, restart its peer at the new URL"})
    static final class Update extends ChangeOne {
        @Option(names = "--peer-urls", split = ",", paramLabel = "URL", description = "new peer URLs of the member")
        private List<String> peerUrls = new ArrayList<>();

        Update() {
            super("updated in");
        }

        @Override
        long id(CairnClient client) {
            long id = super.id(client);
            if (peerUrls.isEmpty()) {
                throw badArguments("member peer urls not provided");
            }
            return id;
        }

        @Override
        Plan plan(MembershipPlanner planner, MemberHealth member) {
            return planner.update(member, peerUrls);
        }

        @Override
        MemberList change(CairnClient client, long id) {
            return client.members().update(id, peerUrls);
        }
    }

    @Command(
            name = "add",
            description = {
                "Adds a member into the cluster",
                "Start its peer afterwards. It catches up as a learner and is then promoted automatically, unless"
                        + " --learner is given."
            })
    static final class Add extends Change {
        @Option(
                names = "--peer-urls",
                split = ",",
                paramLabel = "URL",
                description = "peer URLs of the new member (required)")
        private List<String> peerUrls = new ArrayList<>();

        @Option(names = "--learner", description = "keep it a learner until cairn member promote")
        private boolean learner;

        @Option(names = "--wait", description = "show progress until it has caught up")
        private boolean wait;

        @Option(names = "--timeout", paramLabel = "DURATION", description = "timeout for --wait; default: 1h")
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
        }

        @Override
        Plan plan(CairnClient client) {
            return new MembershipPlanner(ClusterHealth.of(client)).add(name(), String.join(",", peerUrls), learner);
        }

        @Override
        void change(CairnClient client) {
            MemberAdded added = client.members().add(peerUrls, learner);
            output(() -> json(added), () -> show(added));
            if (wait) {
                console().flush();
                long id = added.member().id();
                new CatchUpProgress(client, console(), timeout).await(id, name(), joined(client, id));
            }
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
            console().line("ETCD_NAME=" + GoQuoted.quote(name()));
            console()
                    .line("ETCD_INITIAL_CLUSTER="
                            + GoQuoted.quote(
                                    initialCluster(added.list(), added.member().id(), name())));
            console()
                    .line("ETCD_INITIAL_ADVERTISE_PEER_URLS="
                            + GoQuoted.quote(String.join(",", added.member().peerUrls())));
            console().line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
        }
    }

    @Command(
            name = "replace",
            description = {
                "Replaces a member, running or not, without tolerating fewer failures meanwhile",
                "Waits until the new member's peer has started and caught up. Safe to interrupt and rerun."
            })
    static final class Replace extends Change {
        private static final String NOT_IN_SYNC =
                "etcdserver: can only promote a learner member which is in sync with leader";

        @Option(
                names = "--with",
                paramLabel = "NAME=PEER-URL",
                description = "name and peer URL of the new member (required)")
        private String with = "";

        @Option(names = "--timeout", paramLabel = "DURATION", description = "timeout for catching up; default: 1h")
        private Duration timeout = Duration.ofHours(1);

        @Override
        protected void check() {
            onlyArg();
            if (with.indexOf('=') < 1 || newUrls().isEmpty()) {
                throw badArguments("--with NAME=PEER-URL is not provided");
            }
        }

        private String newName() {
            return with.substring(0, with.indexOf('='));
        }

        private List<String> newUrls() {
            String urls = with.substring(with.indexOf('=') + 1);
            return urls.isEmpty() ? List.of() : List.of(urls.split(","));
        }

        @Override
        Plan plan(CairnClient client) {
            ClusterHealth health = ClusterHealth.of(client);
            MemberHealth leaving = health.member(Peers.memberId(client, onlyArg()));
            return new MembershipPlanner(health).replace(leaving, newName(), String.join(",", newUrls()));
        }

        @Override
        void change(CairnClient client) {
            MemberList list = client.members().list();
            Optional<Member> known = known(list);
            boolean gone = list.members().stream()
                    .noneMatch(m -> m.name().equals(onlyArg())
                            || Long.toHexString(m.id()).equals(onlyArg()));
            if (known.isPresent() && !known.get().learner()) {
                if (!gone) {
                    throw new CliException(newName() + " at " + String.join(",", newUrls())
                            + " is already a voter; to finish a replacement that was interrupted, run `cairn member remove "
                            + onlyArg() + "`");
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
                throw new CliException("etcdserver: member not found");
            }
            long by = known.map(Member::id).orElseGet(() -> addLearner(client));
            new CatchUpProgress(client, console(), timeout).await(by, newName(), () -> swapped(client, leaving, by));
            MemberList now = client.members().list();
            output(
                    json(now).put("removed", Long.toHexString(leaving)).put("added", Long.toHexString(by)),
                    "Member " + padded(leaving) + " replaced by " + padded(by) + " in cluster "
                            + padded(now.header().clusterId()));
        }

        /** The new member, if an earlier attempt has added it. */
        private Optional<Member> known(MemberList list) {
            return list.members().stream()
                    .filter(m -> !Collections.disjoint(m.peerUrls(), newUrls()))
                    .findFirst();
        }

        private long addLearner(CairnClient client) {
            MemberAdded added = client.members().add(newUrls(), true);
            long id = added.member().id();
            console().error("Member " + Long.toHexString(id) + " added as learner. Start its peer with");
            console()
                    .error("  --name " + newName() + " --initial-cluster-state existing --initial-cluster "
                            + initialCluster(added.list(), id, newName()));
            console().flush();
            return id;
        }

        /** Tries to swap the two. The cluster rejects this while the new member lacks too much of the log. */
        private static boolean swapped(CairnClient client, long leaving, long by) {
            try {
                client.members().replace(leaving, by);
                return true;
            } catch (CairnException e) {
                if (e.kind() == Kind.FAILED_PRECONDITION && NOT_IN_SYNC.equals(e.getMessage())) {
                    return false;
                }
                throw e;
            }
        }
    }

    private static Json json(MemberList list) {
        return KvJson.withHeader(list.header()).putUnlessEmpty("members", json(list.members()));
    }

    private static Json json(MemberAdded added) {
        return KvJson.withHeader(added.list().header())
                .put("member", json(added.member()))
                .putUnlessEmpty("members", json(added.list().members()));
    }

    private static List<Json> json(List<Member> members) {
        return members.stream().map(MemberCommand::json).toList();
    }

    private static Json json(Member member) {
        return new Json()
                .putId("ID", member.id())
                .putUnlessEmpty("name", member.name())
                .putUnlessEmpty("peerURLs", member.peerUrls())
                .putUnlessEmpty("clientURLs", member.clientUrls())
                .putUnlessEmpty("isLearner", member.learner());
    }

    /** Right-aligned in 16 columns, like etcdctl. */
    private static String padded(long id) {
        return String.format("%16s", Long.toHexString(id));
    }

    /**
     * The value of {@code --initial-cluster} for a new peer.
     *
     * @param name the name of the new member, which the list does not have yet
     */
    private static String initialCluster(MemberList list, long id, String name) {
        return list.members().stream()
                .flatMap(m -> m.peerUrls().stream().map(url -> (m.id() == id ? name : m.name()) + "=" + url))
                .collect(Collectors.joining(","));
    }
}
