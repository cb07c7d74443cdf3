package io.cairn.server.etcd.snapshotfile.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** A tree page under construction. An element larger than a page spills into overflow pages. */
final class Node {
    /**
     * The minimum number of children before a branch page counts as full. With one child per branch, levels would not
     * shrink and the tree would never reach a root.
     */
    private static final int CHILDREN_MIN = 2;

    private final boolean leaf;
    private final List<Element> elements = new ArrayList<>();
    private int bytes = PageFormat.HEADER_BYTES;

    /**
     * An entry of a leaf page or a branch page.
     *
     * @param value the value in a leaf; empty in a branch
     * @param child the child's page number in a branch; the element's flags in a leaf
     */
    record Element(byte[] key, byte[] value, long child) {
        private static final byte[] NOTHING = new byte[0];

        static Element row(byte[] key, byte[] value) {
            return new Element(key, value, 0);
        }

        static Element bucket(byte[] name, long rootPage) {
            byte[] value = ByteBuffer.allocate(PageFormat.BUCKET_BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(rootPage)
                    .array();
            return new Element(name, value, PageFormat.IS_BUCKET);
        }

        static Element child(byte[] firstKey, long page) {
            return new Element(firstKey, NOTHING, page);
        }

        private int bytes() {
            return PageFormat.ELEMENT_BYTES + key.length + value.length;
        }
    }

    Node(boolean leaf) {
        this.leaf = leaf;
    }

    boolean hasSpaceFor(Element element) {
        return elements.size() < (leaf ? 1 : CHILDREN_MIN) || bytes + element.bytes() <= PageFormat.PAGE_BYTES;
    }

    void add(Element element) {
        elements.add(element);
        bytes += element.bytes();
    }

    byte[] firstKey() {
        return elements.get(0).key();
    }

    /** Returns the number of pages this node occupies. */
    int pages() {
        return (bytes + PageFormat.PAGE_BYTES - 1) / PageFormat.PAGE_BYTES;
    }

    void clear() {
        elements.clear();
        bytes = PageFormat.HEADER_BYTES;
    }

    byte[] encode(long id) {
        ByteBuffer page = ByteBuffer.allocate(pages() * PageFormat.PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        page.putLong(id)
                .putShort(leaf ? PageFormat.LEAF : PageFormat.BRANCH)
                .putShort((short) elements.size())
                .putInt(pages() - 1);
        int data = PageFormat.HEADER_BYTES + elements.size() * PageFormat.ELEMENT_BYTES;
        for (Element element : elements) {
            int position = data - page.position();
            if (leaf) {
                page.putInt((int) element.child()).putInt(position);
                page.putInt(element.key().length).putInt(element.value().length);
            } else {
                page.putInt(position).putInt(element.key().length).putLong(element.child());
            }
            page.put(data, element.key()).put(data + element.key().length, element.value());
            data += element.key().length + element.value().length;
        }
        return page.array();
    }
}
