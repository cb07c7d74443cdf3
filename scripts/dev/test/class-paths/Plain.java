/** Has no libraries. */
final class Plain implements Host {
    @Override
    public void run(String endpoint) {}
}
