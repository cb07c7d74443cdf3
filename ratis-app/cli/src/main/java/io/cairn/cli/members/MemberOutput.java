package io.cairn.cli.members;

import io.cairn.cli.text.Json;
import io.cairn.cli.text.KvJson;
import io.cairn.client.admin.Members.Member;
import io.cairn.client.admin.Members.MemberAdded;
import io.cairn.client.admin.Members.MemberList;
import java.util.List;
import java.util.stream.Collectors;

/** Formats members as etcdctl does. */
final class MemberOutput {
    private MemberOutput() {}

    static Json json(MemberList list) {
        return KvJson.withHeader(list.header()).putUnlessEmpty("members", json(list.members()));
    }

    static Json json(MemberAdded added) {
        return KvJson.withHeader(added.list().header())
                .put("member", json(added.member()))
                .putUnlessEmpty("members", json(added.list().members()));
    }

    private static List<Json> json(List<Member> members) {
        return members.stream().map(MemberOutput::json).toList();
    }

    private static Json json(Member member) {
        return new Json()
                .putId("ID", member.id())
                .putUnlessEmpty("name", member.name())
                .putUnlessEmpty("peerURLs", member.peerUrls())
                .putUnlessEmpty("clientURLs", member.clientUrls())
                .putUnlessEmpty("isLearner", member.learner())
                .putUnlessEmpty("spareAfterMs", member.spareAfter().toMillis())
                .putUnlessEmpty("maintenance", member.maintenance());
    }

    /** Returns the hexadecimal ID right-aligned in 16 columns, as etcdctl prints it. */
    static String padded(long id) {
        return String.format("%16s", Long.toHexString(id));
    }

    /**
     * Returns the value of {@code --initial-cluster} for a new peer.
     *
     * @param name the name of the new member, whose entry in the list may not have a name yet
     */
    static String initialCluster(MemberList list, long id, String name) {
        return list.members().stream()
                .flatMap(m -> m.peerUrls().stream().map(url -> (m.id() == id ? name : m.label()) + "=" + url))
                .collect(Collectors.joining(","));
    }
}
