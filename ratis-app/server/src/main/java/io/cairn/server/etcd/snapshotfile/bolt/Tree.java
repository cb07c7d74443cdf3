package io.cairn.server.etcd.snapshotfile.bolt;

import io.cairn.server.etcd.snapshotfile.bolt.Node.Element;
import java.util.ArrayList;
import java.util.List;

/**
 * The tree of one bucket, built from its rows in key order. A page is finished when the next row does not fit, and a
 * parent page is finished after its children. Only one page of each level is in memory.
 */
final class Tree {
    private final Pages pages;
    /** The unfinished page of each level, starting with the leaf level. */
    private final List<Node> levels = new ArrayList<>(List.of(new Node(true)));

    /** Receives finished pages. */
    interface Pages {
        /** Returns the page number. The caller reuses the node afterwards. */
        long add(Node node);
    }

    Tree(Pages pages) {
        this.pages = pages;
    }

    void add(byte[] key, byte[] value) {
        add(0, Element.row(key, value));
    }

    private void add(int level, Element element) {
        if (level == levels.size()) {
            levels.add(new Node(false));
        }
        if (!levels.get(level).hasSpaceFor(element)) {
            finish(level);
        }
        levels.get(level).add(element);
    }

    private void finish(int level) {
        Node node = levels.get(level);
        Element child = Element.child(node.firstKey(), pages.add(node));
        node.clear();
        add(level + 1, child);
    }

    /** Returns the root page number. With no rows, the root is an empty leaf. */
    long finish() {
        for (int level = 0; level < levels.size() - 1; level++) {
            finish(level);
        }
        return pages.add(levels.get(levels.size() - 1));
    }
}
