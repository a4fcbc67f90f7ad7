// A Redis stream and a PostgreSQL table as queues. Their connections live until the process ends.
#include "queues.hpp"

#include <hiredis/hiredis.h>
#include <libpq-fe.h>

#include <chrono>
#include <span>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

namespace mqb::bench {

namespace {

// Under load, a sender writes what it has collected once in a millisecond.
class collecting_queue : public queue {
public:
    void expect_load() final { interval_ = std::chrono::milliseconds(1); }
    void send(const std::string& payload, const envelope& with) final {
        collect(payload, with);
        if (std::chrono::steady_clock::now() - flushed_at_ < interval_) return;
        flush();
        flushed_at_ = std::chrono::steady_clock::now();
    }
    void subscribe() final {}

private:
    virtual void collect(const std::string& payload, const envelope& with) = 0;

    std::chrono::milliseconds interval_{0};
    std::chrono::steady_clock::time_point flushed_at_;
};

class stream final : public collecting_queue {
public:
    stream(int port, std::string name) : name_(std::move(name)), link_(redisConnect("127.0.0.1", port)) {}

    void create() override {}
    void remove() override {
        redisAppendCommand(link_, "DEL %s", name_.c_str());
        next_reply();
    }
    void rewind() override {
        redisAppendCommand(link_, "XGROUP DESTROY %s g", name_.c_str());
        next_reply();
    }
    std::int64_t size() override {
        redisAppendCommand(link_, "XLEN %s", name_.c_str());
        return next_reply()->integer;
    }
    void flush() override {
        for (; unanswered_ != 0; --unanswered_) next_reply();
    }
    void receive(const receiver& take) override {
        redisAppendCommand(link_, "XREAD COUNT 1000 BLOCK 100 STREAMS %s %s", name_.c_str(), last_.c_str());
        const auto answer = next_reply();
        if (answer->type != REDIS_REPLY_ARRAY) return;
        const redisReply* const entries = answer->element[0]->element[1];
        for (const redisReply* entry : std::span(entries->element, entries->elements)) {
            last_ = entry->element[0]->str;
            const std::span fields(entry->element[1]->element, entry->element[1]->elements);
            for (std::size_t at = 0; at < fields.size(); at += 2)
                if (fields[at]->str == std::string_view("payload")) take({fields[at + 1]->str, fields[at + 1]->len});
        }
    }

private:
    void collect(const std::string& payload, const envelope& with) override {
        std::vector<const char*> words{"XADD", name_.c_str(), "*", "payload", payload.c_str()};
        for (const auto& [name, value] : with.headers) words.insert(words.end(), {name.c_str(), value.c_str()});
        redisAppendCommandArgv(link_, static_cast<int>(words.size()), words.data(), nullptr);
        ++unanswered_;
    }
    std::unique_ptr<redisReply, void (*)(void*)> next_reply() {
        void* raw = nullptr;
        if (redisGetReply(link_, &raw) != REDIS_OK) throw std::runtime_error(link_->errstr);
        std::unique_ptr<redisReply, void (*)(void*)> reply(static_cast<redisReply*>(raw), freeReplyObject);
        if (reply->type == REDIS_REPLY_ERROR) throw std::runtime_error(reply->str);
        return reply;
    }

    const std::string name_;
    redisContext* const link_;
    std::string last_ = "0";
    int unanswered_ = 0;
};

class table final : public collecting_queue {
public:
    table(int port, std::string name)
        : name_(std::move(name)), link_(PQconnectdb(("host=127.0.0.1 user=mqb dbname=postgres port=" + std::to_string(port)).c_str())) {}

    void create() override { run("CREATE TABLE " + name_ + " (id BIGSERIAL PRIMARY KEY, body TEXT)"); }
    void remove() override { run("DROP TABLE " + name_); }
    // Counts only the rows above those that had no gap, so that watching takes little of the server's time.
    std::int64_t size() override {
        const auto result =
            run("SET enable_seqscan = off; SET max_parallel_workers_per_gather = 0; SELECT count(*), coalesce(max(id), 0) FROM " + name_ +
                " WHERE id > " + std::to_string(gapless_));
        const std::int64_t count = gapless_ + std::stoll(PQgetvalue(result.get(), 0, 0));
        if (count == std::stoll(PQgetvalue(result.get(), 0, 1))) gapless_ = count;
        return count;
    }
    void flush() override {
        if (!rows_.empty()) run("INSERT INTO " + name_ + " (body) VALUES " + std::exchange(rows_, {}));
    }
    // Deletes what it takes, because rows need not be committed in the order of their ids.
    void receive(const receiver& take) override {
        const auto rows = run("DELETE FROM " + name_ + " RETURNING body");
        for (int row = 0; row < PQntuples(rows.get()); ++row) take(PQgetvalue(rows.get(), row, 0));
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }

private:
    void collect(const std::string& payload, const envelope&) override {
        rows_.append(rows_.empty() ? "('" : ",('").append(payload).append("')");
    }
    std::unique_ptr<PGresult, void (*)(PGresult*)> run(const std::string& statement) {
        std::unique_ptr<PGresult, void (*)(PGresult*)> result(PQexec(link_, statement.c_str()), PQclear);
        const ExecStatusType status = PQresultStatus(result.get());
        if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK) throw std::runtime_error(PQerrorMessage(link_));
        return result;
    }

    const std::string name_;
    PGconn* const link_;
    std::string rows_;
    std::int64_t gapless_ = 0;
};

}  // namespace

std::unique_ptr<queue> redis_stream(int port, const std::string& name) { return std::make_unique<stream>(port, name); }
std::unique_ptr<queue> postgres_table(int port, const std::string& name) { return std::make_unique<table>(port, name); }

}  // namespace mqb::bench
