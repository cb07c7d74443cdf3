package io.cairn.cli.members;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.GoQuoted;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Header;
import io.cairn.client.admin.Members.MemberProgress;
import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.PeerStatus.Replication;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "leader",
        description = {
            "Prints the name of the leader, or transfers leadership",
            "",
            "Exits with code 1 if there is no leader."
        },
        subcommands = LeaderCommand.Transfer.class)
public final class LeaderCommand extends ClientCommand {
    @Override
    protected int run(CairnClient client) {
        List<Peer> peers = Peers.allOrEndpoints(client);
        long id = Peers.leader(client, client.endpoints());
        if (id == 0) {
            throw new CliException("no leader known at " + String.join(", ", client.endpoints()));
        }
        String name = Peers.name(peers, id);
        output(
                new Json().put("name", name).put("id", Long.toHexString(id)),
                name.isEmpty() ? Long.toHexString(id) : name);
        return ExitCode.OK;
    }

    @Command(
            name = "transfer",
            description = {
                "Transfers leadership to a member, or away from a member",
                "",
                "A voter with a higher --leader-priority takes it back after some seconds, unless it is under maintenance.",
                "",
                "Examples:",
                "  cairn leader transfer n2",
                "  cairn leader transfer --away=n1"
            })
    static final class Transfer extends ClientCommand {
        @Parameters(
                paramLabel = "MEMBER",
                hideParamSyntax = true,
                arity = "0..*",
                description = "name or ID of the new leader")
        private List<String> args = new ArrayList<>();

        @Option(
                names = "--away",
                paramLabel = "MEMBER",
                description = "transfer leadership away from this member (name or ID), if it is the leader")
        private String away = "";

        @Override
        protected void check() {
            if (away.isEmpty() ? args.size() != 1 : !args.isEmpty()) {
                throw badArguments("leader transfer needs a member, or --away and a member");
            }
        }

        @Override
        protected int run(CairnClient client) {
            Peer leader = Peers.leading(client);
            long target = transfer(client, leader, candidates(client, leader));
            List<Peer> peers = Peers.allOrEndpoints(client);
            Peer now = peers.stream()
                    .filter(peer -> peer.id() == target)
                    .findFirst()
                    .orElse(new Peer(Long.toHexString(target), target, ""));
            if (wantsJson()) {
                print(new Json()
                        .put("from", leader.name())
                        .put("from_id", Long.toHexString(leader.id()))
                        .put("to", now.name())
                        .put("to_id", Long.toHexString(target)));
            } else if (target == leader.id()) {
                console().line(leader.label() + " is the leader");
            } else {
                console().line("Leadership transferred from " + leader.label() + " to " + now.label());
            }
            return ExitCode.OK;
        }

        /** Transfers leadership to the first candidate that the leader does not reject, and returns its ID. */
        private static long transfer(CairnClient client, Peer leader, List<Long> candidates) {
            long target = candidates.get(0);
            try {
                if (target != leader.id()) {
                    client.members().moveLeader(leader.endpoint(), target);
                }
                return target;
            } catch (CairnException e) {
                boolean rejected = !e.detail().isEmpty();
                if (!rejected || candidates.size() == 1) {
                    throw e;
                }
                return transfer(client, leader, candidates.subList(1, candidates.size()));
            }
        }

        private List<Long> candidates(CairnClient client, Peer leader) {
            if (away.isEmpty()) {
                return List.of(Peers.memberId(client, args.get(0)));
            }
            long id = Peers.memberId(client, away);
            if (id != leader.id() && Peers.allOrEndpoints(client).stream().noneMatch(peer -> peer.id() == id)) {
                throw badArguments("no member has the name or ID " + away);
            }
            return id == leader.id() ? successors(client, leader) : List.of(leader.id());
        }

        /**
         * Returns the responsive voters in the order that the leader prefers. A leader that runs 2.0.0 states none, so the most up-to-date one then comes first. A voter
         * that is not in sync comes last, because the leader would reject it.
         */
        private static List<Long> successors(CairnClient client, Peer leader) {
            PeerStatus status = client.status().peer(leader.endpoint());
            Map<Long, Replication> followers = status.followers();
            Comparator<MemberProgress> bySync =
                    Comparator.comparing(s -> mayBeInSync(followers.getOrDefault(s.id(), Replication.UNKNOWN)));
            List<Long> voters = client.members().replication(leader.endpoint()).members().stream()
                    .filter(s -> s.voter() && s.responsive() && s.id() != leader.id())
                    .sorted(bySync.thenComparingInt(
                                    s -> -status.topology().successors().indexOf(s.id()))
                            .thenComparingLong(MemberProgress::commit)
                            .reversed())
                    .map(MemberProgress::id)
                    .toList();
            if (voters.isEmpty()) {
                throw new CliException("no other voter responds, so " + leader.label() + " remains the leader");
            }
            return voters;
        }

        private static boolean mayBeInSync(Replication state) {
            return state == Replication.IN_SYNC || state == Replication.UNKNOWN;
        }
    }

    @Command(name = "move-leader", description = "Transfers leadership to another member")
    public static final class MoveLeader extends ClientCommand {
        private static final int HEX = 16;

        @Parameters(
                paramLabel = "MEMBER-ID",
                hideParamSyntax = true,
                arity = "0..*",
                description = "hexadecimal ID of the new leader")
        private List<String> args = new ArrayList<>();

        @Override
        protected void check() {
            target();
        }

        @Override
        protected int run(CairnClient client) {
            Peer leader = Peers.leading(client);
            Header header = client.members().moveLeader(leader.endpoint(), target());
            output(
                    KvJson.withHeader(header),
                    "Leadership transferred from " + Long.toHexString(leader.id()) + " to "
                            + Long.toHexString(target()));
            return ExitCode.OK;
        }

        private long target() {
            if (args.size() != 1) {
                throw badArguments("move-leader command needs 1 argument");
            }
            try {
                return Long.parseUnsignedLong(args.get(0), HEX);
            } catch (NumberFormatException e) {
                throw badArguments("strconv.ParseUint: parsing " + GoQuoted.quote(args.get(0)) + ": invalid syntax");
            }
        }
    }
}
