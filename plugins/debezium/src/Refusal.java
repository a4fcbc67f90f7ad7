package mqbridge.debezium;

/** A failure that another attempt cannot fix, so it fails the route. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refusal(String text) {
        super(text);
    }
}
