package io.serviceregistry.node.api.search;

/** Orders hosts as a reader expects: a run of digits counts as one number, so 10.1.0.2 precedes 10.1.0.10, and web-9 precedes web-10. */
final class HostOrder {
    private HostOrder() {}

    /** Returns 0 only for equal names, because a leading zero makes a number longer. Allocates nothing, because a scan calls it for every endpoint. */
    static int compare(String a, String b) {
        for (int i = 0; i < Math.min(a.length(), b.length()); i++) {
            if (a.charAt(i) != b.charAt(i)) {
                boolean inNumber = isDigit(a, i - 1) || (isDigit(a, i) && isDigit(b, i));
                int longer = inNumber ? endOfDigits(a, i) - endOfDigits(b, i) : 0;
                return longer != 0 ? longer : a.charAt(i) - b.charAt(i);
            }
        }
        return a.length() - b.length();
    }

    private static int endOfDigits(String text, int from) {
        int end = from;
        while (isDigit(text, end)) {
            end++;
        }
        return end;
    }

    private static boolean isDigit(String text, int index) {
        return index >= 0 && index < text.length() && text.charAt(index) >= '0' && text.charAt(index) <= '9';
    }
}
