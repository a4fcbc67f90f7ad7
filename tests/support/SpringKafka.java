// SpringKafka SERVERS REQUESTS INBOX SERVICE: sends 100 requests and prints their replies, while a listener serves the topic SERVICE.
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.requestreply.ReplyingKafkaTemplate;
import org.springframework.kafka.support.TopicPartitionOffset;
import org.springframework.messaging.handler.annotation.SendTo;

public class SpringKafka {
    @EnableKafka
    public static class Service {
        @KafkaListener(topics = "${service}", groupId = "${service}")
        @SendTo
        public String serve(String request) {
            return request.toUpperCase();
        }
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0], "group.id", arguments[2], "auto.offset.reset", "earliest");
        var producers = new DefaultKafkaProducerFactory<>(settings, new StringSerializer(), new StringSerializer());
        var containers = new ConcurrentKafkaListenerContainerFactory<String, String>();
        containers.setConsumerFactory(new DefaultKafkaConsumerFactory<>(settings, new StringDeserializer(), new StringDeserializer()));
        containers.setReplyTemplate(new KafkaTemplate<>(producers));
        System.setProperty("service", arguments[3]);

        // The requester reads one partition, so it sends kafka_replyPartition.
        var requester = new ReplyingKafkaTemplate<>(producers, containers.createContainer(new TopicPartitionOffset(arguments[2], 2)));
        requester.setDefaultReplyTimeout(Duration.ofMinutes(2));
        try (var context = new AnnotationConfigApplicationContext()) {
            context.getBeanFactory().registerSingleton("kafkaListenerContainerFactory", containers);
            context.register(Service.class);
            context.refresh();
            requester.start();
            var replies = IntStream.range(0, 100).mapToObj(n -> requester.sendAndReceive(new ProducerRecord<>(arguments[1], "q" + n))).toList();
            for (var reply : replies) System.out.println(reply.get().value());
        } finally {
            requester.stop();
            requester.destroy();
        }
    }
}
