/** An application that depends only on Cairn. */
final class Plain implements Host {
    @Override
    public void run(String endpoint) {}
}
