// A Qpid JMS client that jms.py controls.
//
// Every line is a URL-encoded form. A command is one line, followed by as many message lines as its field `messages` says. The response
// has the same layout, or the field `error`. A typed value is written TYPE:TEXT.
import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.jms.*;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.Serializable;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.qpid.jms.JmsConnectionFactory;

public class JmsDriver {
    static final long TIMEOUT_MS = 120_000;
    static final Map<String, Client> clients = new HashMap<>();
    static final Map<String, Destination> temporaryQueues = new HashMap<>();

    public static void main(String[] arguments) throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Form command = Form.parse(line);
            var messages = new ArrayList<Form>();
            for (int i = 0; i < command.number("messages", 0); i++) messages.add(Form.parse(input.readLine()));
            try {
                List<Form> results = run(command, messages);
                System.out.println("messages=" + results.size());
                results.forEach(System.out::println);
            } catch (JMSException | RuntimeException error) {
                System.out.println("error=" + URLEncoder.encode(error.toString(), UTF_8));
            }
        }
        System.exit(0);
    }

    static List<Form> run(Form command, List<Form> messages) throws JMSException {
        String name = command.get("client");
        Client client = clients.get(name);
        var results = new ArrayList<Form>();
        switch (command.get("command")) {
            case "connect" -> clients.put(name, new Client(command));
            case "close" -> clients.remove(name).connection.close();
            case "serve" -> client.serve(command);
            case "send" -> client.send(command, messages, null, results);
            case "request" -> client.send(command, messages, client.replyQueue(), results);
            case "receive" -> client.receive(command, destination(client.session, command.get("from")), results);
            case "replies" -> client.receive(command, client.replyQueue(), results);
            default -> throw new IllegalArgumentException(command.get("command"));
        }
        return results;
    }

    static class Form extends LinkedHashMap<String, String> {
        static Form parse(String line) {
            var form = new Form();
            for (String field : line.split("&")) {
                String[] parts = field.split("=", 2);
                form.put(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8));
            }
            return form;
        }

        int number(String name, int fallback) {
            return containsKey(name) ? Integer.parseInt(get(name)) : fallback;
        }

        void add(String name, Object value) {
            if (value != null) put(name, value.toString());
        }

        @Override
        public String toString() {
            var line = new StringJoiner("&");
            forEach((name, value) -> line.add(URLEncoder.encode(name, UTF_8) + "=" + URLEncoder.encode(value, UTF_8)));
            return line.toString();
        }
    }

    static class Client {
        final Connection connection;
        final Session session;
        final Map<String, MessageConsumer> consumers = new HashMap<>();
        TemporaryQueue replyQueue;

        Client(Form command) throws JMSException {
            connection = new JmsConnectionFactory(command.get("url")).createConnection(command.get("username"), command.get("password"));
            connection.start();
            session = connection.createSession();
        }

        Destination replyQueue() throws JMSException {
            if (replyQueue == null) replyQueue = session.createTemporaryQueue();
            return replyQueue;
        }

        void send(Form command, List<Form> forms, Destination replyTo, List<Form> results) throws JMSException {
            try (MessageProducer producer = session.createProducer(destination(session, command.get("to")))) {
                for (Form form : forms) {
                    Message message = create(session, form);
                    if (replyTo != null) message.setJMSReplyTo(replyTo);
                    int mode = form.number("delivery_mode", DeliveryMode.PERSISTENT);
                    producer.send(message, mode, form.number("priority", Message.DEFAULT_PRIORITY), form.number("ttl", 0));
                    results.add(describe(message));
                }
            }
        }

        void receive(Form command, Destination source, List<Form> results) throws JMSException {
            String selector = command.get("selector");
            String key = nameOf(source) + " " + selector;
            if (!consumers.containsKey(key)) consumers.put(key, session.createConsumer(source, selector));
            MessageConsumer consumer = consumers.get(key);
            boolean isPoll = !command.containsKey("count");
            while (isPoll || results.size() < command.number("count", 0)) {
                Message message = isPoll ? consumer.receiveNoWait() : consumer.receive(TIMEOUT_MS);
                if (message == null && isPoll) return;
                if (message == null) throw new JMSException("only " + results.size() + " messages arrived from " + source);
                results.add(describe(message));
            }
        }

        void serve(Form command) throws JMSException {
            Session service = connection.createSession();
            MessageProducer producer = service.createProducer(null);
            boolean usesMessageId = command.get("correlate").equals("message_id");
            service.createConsumer(destination(service, command.get("from"))).setMessageListener(request -> {
                try {
                    String text = request instanceof TextMessage ? request.getBody(String.class) : new String(bytesOf(request), UTF_8);
                    TextMessage reply = service.createTextMessage(command.get("prefix") + text);
                    reply.setJMSCorrelationID(usesMessageId ? request.getJMSMessageID() : request.getJMSCorrelationID());
                    producer.send(request.getJMSReplyTo(), reply);
                } catch (JMSException error) {
                    error.printStackTrace();
                }
            });
        }
    }

    static Destination destination(Session session, String name) throws JMSException {
        if (temporaryQueues.containsKey(name)) return temporaryQueues.get(name);
        return name.startsWith("topic:") ? session.createTopic(name.substring("topic:".length())) : session.createQueue(name);
    }

    static String nameOf(Destination destination) throws JMSException {
        if (destination instanceof Topic topic) return "topic:" + topic.getTopicName();
        if (destination instanceof TemporaryQueue queue) {
            String name = "temporary:" + queue.getQueueName();
            temporaryQueues.put(name, queue);
            return name;
        }
        return destination instanceof Queue queue ? queue.getQueueName() : null;
    }

    static Object parseValue(String typed) {
        String[] parts = typed.split(":", 2);
        String text = parts[1];
        return switch (parts[0]) {
            case "null" -> null;
            case "String" -> text;
            case "Boolean" -> Boolean.valueOf(text);
            case "Byte" -> Byte.valueOf(text);
            case "Short" -> Short.valueOf(text);
            case "Integer" -> Integer.valueOf(text);
            case "Long" -> Long.valueOf(text);
            case "Float" -> Float.valueOf(text);
            case "Double" -> Double.valueOf(text);
            case "Character" -> Character.valueOf(text.charAt(0));
            case "bytes" -> HexFormat.of().parseHex(text);
            default -> throw new IllegalArgumentException(typed);
        };
    }

    static String formatValue(Object value) {
        if (value == null) return "null:";
        if (value instanceof byte[] bytes) return "bytes:" + HexFormat.of().formatHex(bytes);
        return value.getClass().getSimpleName() + ":" + value;
    }

    static byte[] bytesOf(Message message) throws JMSException {
        byte[] bytes = message.getBody(byte[].class);
        return bytes == null ? new byte[0] : bytes;
    }

    static Message create(Session session, Form form) throws JMSException {
        Object body = parseValue(form.getOrDefault("body", "null:"));
        Message message = switch (form.get("kind")) {
            case "text" -> session.createTextMessage((String) body);
            case "object" -> session.createObjectMessage((Serializable) body);
            case "bytes" -> session.createBytesMessage();
            case "map" -> session.createMapMessage();
            case "stream" -> session.createStreamMessage();
            default -> session.createMessage();
        };
        if (message instanceof BytesMessage bytes) bytes.writeBytes((byte[]) body);
        for (var field : form.entrySet()) {
            String[] name = field.getKey().split("\\.", 2);
            String value = field.getValue();
            switch (name[0]) {
                case "property" -> message.setObjectProperty(name[1], parseValue(value));
                case "entry" -> ((MapMessage) message).setObject(name[1], parseValue(value));
                case "item" -> ((StreamMessage) message).writeObject(parseValue(value));
                case "correlation_id" -> message.setJMSCorrelationID(value);
                case "type" -> message.setJMSType(value);
                case "reply_to" -> message.setJMSReplyTo(destination(session, value));
                default -> { }
            }
        }
        return message;
    }

    static Form describe(Message message) throws JMSException {
        var form = new Form();
        form.add("kind", describeBody(message, form));
        form.add("message_id", message.getJMSMessageID());
        form.add("correlation_id", message.getJMSCorrelationID());
        form.add("type", message.getJMSType());
        form.add("destination", nameOf(message.getJMSDestination()));
        form.add("reply_to", nameOf(message.getJMSReplyTo()));
        form.add("delivery_mode", message.getJMSDeliveryMode());
        form.add("priority", message.getJMSPriority());
        form.add("timestamp", message.getJMSTimestamp());
        form.add("expiration", message.getJMSExpiration());
        for (Object name : Collections.list((Enumeration<?>) message.getPropertyNames())) {
            if (!name.equals("JMSXDeliveryCount")) form.add("property." + name, formatValue(message.getObjectProperty((String) name)));
        }
        return form;
    }

    // Returns the kind of the message.
    static String describeBody(Message message, Form form) throws JMSException {
        if (message instanceof TextMessage text) {
            form.add("body", formatValue(text.getText()));
            return "text";
        }
        if (message instanceof BytesMessage) {
            form.add("body", formatValue(bytesOf(message)));
            return "bytes";
        }
        if (message instanceof ObjectMessage object) {
            form.add("body", formatValue(object.getObject()));
            return "object";
        }
        if (message instanceof MapMessage map) {
            for (Object name : Collections.list((Enumeration<?>) map.getMapNames())) {
                form.add("entry." + name, formatValue(map.getObject((String) name)));
            }
            return "map";
        }
        if (message instanceof StreamMessage stream) {
            stream.reset();
            try {
                for (int i = 0; ; i++) form.add("item." + i, formatValue(stream.readObject()));
            } catch (MessageEOFException end) {
                return "stream";
            }
        }
        return "none";
    }
}
